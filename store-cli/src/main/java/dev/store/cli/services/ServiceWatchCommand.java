package dev.store.cli.services;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceListener;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.error.StoreException;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service watch} command: print the instances of a service, then each change. */
@Command(
        name = "watch",
        header = "Print the instances of a service, then each change.",
        description = {
            "Without SERVICE, watches all services of the namespace. Runs until Ctrl-C (exit code 130),"
                    + " and continues when members fail.",
            "Rapid changes may be coalesced. With -o json, each change is one document on one line."
        },
        footer = {
            "",
            "Examples:",
            "  store service watch payments",
            "  store service watch                  all services with their instances",
            "  store service watch --names          only the service names"
        })
final class ServiceWatchCommand extends StreamCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name. Default: all services.")
    String service = "";

    @Option(names = "--names", order = 1, description = "Watch only the service names, without instances.")
    boolean names;

    @Option(names = "--limit", paramLabel = "N", order = 2, description = "Exit with code 0 after N lines.")
    long limit;

    ServiceWatchCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        if (names && !service.isEmpty()) {
            throw new IllegalArgumentException("--names and SERVICE (expected: one of them)");
        }
        Printer printer = new Printer();
        try (ServiceWatch watch = begin(client, printer)) {
            printer.done.join();
            return ExitCode.OK;
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            if (e.getCause() instanceof StoreException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    private ServiceWatch begin(StoreClient client, Printer printer) {
        if (names) {
            return client.services().watchNames(printer);
        }
        return service.isEmpty()
                ? client.services().watchAll(printer)
                : client.services().watch(service, printer);
    }

    private final class Printer implements ServiceListener {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile boolean begun;
        private long lines;

        @Override
        public void onUpdate(Update update) {
            if (names) {
                line(update, update.state().known() ? "service" : "gone", null);
                return;
            }
            update.changed().forEach(instance -> line(update, "instance", instance));
            update.removed().forEach(instance -> line(update, "removed", instance));
        }

        @Override
        public void onComplete(long revision) {
            begun = true;
            if (cluster.json()) {
                print(new Json()
                        .object()
                        .field("type", "complete")
                        .field("revision", revision)
                        .endObject()
                        .take());
            }
        }

        @Override
        public void onInterrupted(StoreException cause) {
            if (ExitCode.of(cause.code()) == ExitCode.DENIED && !begun) {
                // A retry would fail with the same error.
                done.completeExceptionally(cause);
                return;
            }
            context.err().println("store: interrupted, reconnecting: " + cause.getMessage());
            context.err().flush();
        }

        @Override
        public void onEnded(StoreException cause) {
            done.completeExceptionally(cause);
        }

        private void line(Update update, String type, @org.jspecify.annotations.Nullable ServiceInstance instance) {
            if (cluster.json()) {
                Json json = new Json()
                        .object()
                        .field("type", type)
                        .field("revision", update.state().revision())
                        .field("service", update.state().service())
                        .field("protected", update.state().isProtected());
                if (instance != null) {
                    json.field("node", instance.node())
                            .field("id", instance.id())
                            .field("address", instance.address())
                            .field("health", instance.health().name().toLowerCase(Locale.ROOT))
                            .field("draining", instance.draining());
                }
                print(json.endObject().take());
            } else if (instance == null) {
                print((type.equals("gone") ? "- " : "+ ") + update.state().service());
            } else {
                String mark = type.equals("removed") ? "- " : "+ ";
                String health = type.equals("removed")
                        ? ""
                        : "  " + instance.health().name().toLowerCase(Locale.ROOT)
                                + (instance.draining() ? ", draining" : "");
                print(mark + instance + health);
            }
            lines++;
            if (limit > 0 && lines >= limit) {
                done.complete(null);
            }
        }

        private void print(String text) {
            if (done.isDone()) {
                return;
            }
            try {
                context.println(text);
                context.out().flush();
            } catch (IOException e) {
                done.completeExceptionally(new UncheckedIOException(e));
            }
        }
    }
}
