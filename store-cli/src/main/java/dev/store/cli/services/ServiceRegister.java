package dev.store.cli.services;

import dev.store.api.client.DefaultInstanceId;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.internal.HostName;
import dev.store.api.text.HostPort;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.ListOptions;
import dev.store.cli.command.NamedValues;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.locks.HoldingCommand;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import dev.store.cli.process.ProcessTree;
import dev.store.cli.process.Signals;
import dev.store.cli.process.UserEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store service register} command: register a service instance, and optionally keep it alive. */
@Command(
        name = "register",
        header = "Register a service instance, and optionally keep it alive.",
        description = {
            "Without --ttl, the instance is persistent and stays until it is deregistered. With --ttl,"
                    + " it is kept alive until Ctrl-C or until COMMAND exits, and is then deregistered.",
            "COMMAND gets the instance's name, SERVICE/NODE/ID, in $STORE_INSTANCE. The exit code is that of COMMAND.",
            "If the cluster is unavailable, COMMAND starts after --timeout, and is registered as soon as possible.",
            "On SIGINT or SIGTERM, the instance is deregistered first, and then COMMAND is terminated."
        },
        footer = {
            "",
            "Examples:",
            "  store service register payments 10.0.0.7:8080",
            "  store service register payments 10.0.0.7:8080 --ttl 15s --tag blue --zone eu-1a",
            "  store service register payments 127.0.0.1:8080 --ttl 15s -- ./payments --port 8080",
            "  store service register payments 10.0.0.7:8080 --http-check /health"
        })
final class ServiceRegister extends StreamCommand {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Parameters(index = "1", paramLabel = "ADDRESS:PORT", description = "Address at which callers reach the instance.")
    String address = "";

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "Command to run while the instance is registered, after --.")
    List<String> command = List.of();

    @Option(
            names = "--node",
            paramLabel = "NODE",
            order = 1,
            description = "Node of the instance. Default: this host's name.")
    String node = "";

    @Option(
            names = "--id",
            paramLabel = "ID",
            order = 2,
            description = "Instance id, unique on its node. Default: the port.")
    String id = "";

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            order = 3,
            description =
                    "Make the instance ephemeral: it becomes critical after this time without a heartbeat, 1s to 1d.")
    @Nullable
    String ttl;

    @Option(
            names = "--deregister-after",
            paramLabel = "TIME",
            order = 4,
            description = "Deregister the instance after it has been critical for this long. Default: 60s with --ttl,"
                    + " else never.")
    @Nullable
    String deregisterAfter;

    @Option(
            names = "--port",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=NUMBER",
            order = 5,
            description = "Additional named port; may be repeated.")
    Map<String, Integer> ports = Map.of();

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            order = 5,
            description = "Protocol of the main port, such as grpc. By default, proxies use HTTP/1.1.")
    String protocol = "";

    @Option(names = "--version", paramLabel = "VERSION", order = 6, description = "Version of the instance.")
    String version = "";

    @Option(names = "--zone", paramLabel = "ZONE", order = 7, description = "Zone of the instance.")
    String zone = "";

    @Option(names = "--region", paramLabel = "REGION", order = 8, description = "Region of the instance.")
    String region = "";

    @Option(
            names = "--weight",
            paramLabel = "N",
            order = 9,
            description = "Load-balancing weight, 1 to 6553500. Default: 100.")
    int weight;

    @Option(names = "--tag", split = ",", paramLabel = "TAG", order = 10, description = "Tag; may be repeated.")
    List<String> tags = List.of();

    @Option(
            names = "--meta",
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 11,
            description = "Metadata entry; may be repeated.")
    Map<String, String> metadata = Map.of();

    @Option(
            names = "--check",
            paramLabel = "NAME",
            order = 12,
            description = "Add a health check whose status you report with `store service check`.")
    List<String> checks = List.of();

    @Option(
            names = "--http-check",
            paramLabel = "PATH",
            order = 13,
            description = "Add an HTTP health check. Members GET this path every 10 s, if checks.enabled allows it.")
    @Nullable
    String httpCheck;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            order = 14,
            description = "Time between SIGTERM and SIGKILL for COMMAND. Default: 5s.")
    String grace = "5s";

    ServiceRegister(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        long graceMillis = Durations.parseMillis("--grace", grace);
        RetriedRegistration registered = new RetriedRegistration(client.services(), registration(), context);
        RegisteredInstance first = registered.start(/* survivesOutage= */ !command.isEmpty());
        if (first != null) {
            print(first.replacedAddress());
        }
        if (ttl == null && command.isEmpty()) {
            return ExitCode.OK;
        }
        if (command.isEmpty()) {
            Runtime.getRuntime().addShutdownHook(new Thread(registered::deregister, "store-farewell"));
            return waitForever();
        }
        return runCommand(registered, graceMillis);
    }

    private static int waitForever() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    private int runCommand(RetriedRegistration registered, long graceMillis) throws IOException {
        try (Signals signals = new Signals()) {
            return runCommand(registered, graceMillis, signals);
        }
    }

    private int runCommand(RetriedRegistration registered, long graceMillis, Signals signals) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        UserEnvironment.restore(builder.environment());
        builder.environment().put(DefaultInstanceId.VARIABLE, DefaultInstanceId.ofInstance(service, node, id));
        ProcessTree process;
        try {
            process = signals.start(builder);
        } catch (IOException e) {
            registered.deregister();
            throw e;
        }
        CompletableFuture<Boolean> stopRequested = new CompletableFuture<>();
        CountDownLatch ended = new CountDownLatch(1);
        Thread main = Thread.currentThread();
        // On SIGINT or SIGTERM, the hook keeps the JVM running until this thread halts it with the command's exit code.
        Thread shutdownHook = new Thread(
                () -> {
                    stopRequested.complete(true);
                    awaitEnd(ended, main);
                },
                "store-farewell");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            CompletableFuture.anyOf(stopRequested, process.root().onExit()).get();
            // Deregister first, so that callers move to other instances while the command finishes its work.
            registered.deregister();
            if (stopRequested.isDone()) {
                process.terminate(graceMillis, () -> false);
            }
            return process.root().waitFor();
        } catch (ExecutionException e) {
            throw new IOException("cannot wait for the command", e);
        } catch (InterruptedException e) {
            registered.deregister();
            process.terminate(graceMillis, () -> false);
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        } finally {
            HoldingCommand.removeShutdownHook(shutdownHook);
            ended.countDown();
        }
    }

    /** The wait for the thread is limited, because a program that calls {@code Store.run} does not halt the JVM. */
    private static void awaitEnd(CountDownLatch ended, Thread thread) {
        try {
            ended.await();
            thread.join(TimeUnit.SECONDS.toMillis(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HostPort hostPort() {
        try {
            return HostPort.parse(address, null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "ADDRESS:PORT: \"" + address + "\" (expected: " + e.getMessage() + ")", e);
        }
    }

    private Registration registration() throws IOException {
        HostPort hostPort = hostPort();
        if (node.isEmpty()) {
            node = HostName.of(context.environment());
        }
        if (id.isEmpty()) {
            id = Integer.toString(hostPort.port());
        }
        Registration made = Registration.of(service, node, id)
                .address(hostPort.host())
                .port("", hostPort.port(), protocol)
                .version(version)
                .zone(zone)
                .region(region)
                .weight(weight)
                .metadata(metadata);
        String time = ttl;
        made = time == null ? made.persistent() : made.ttl(Duration.ofMillis(Durations.parseMillis("--ttl", time)));
        String after = deregisterAfter;
        if (after != null) {
            made = made.deregisterAfter(Duration.ofMillis(Durations.parseMillis("--deregister-after", after)));
        }
        for (Map.Entry<String, Integer> further : ports.entrySet()) {
            made = made.port(further.getKey(), further.getValue());
        }
        for (String tag : ListOptions.parse("--tag", tags)) {
            made = made.tag(tag);
        }
        for (String check : checks) {
            made = made.reportedCheck(check);
        }
        String path = httpCheck;
        return path == null ? made : made.httpCheck("http", "", path, CHECK_INTERVAL);
    }

    private void print(Optional<String> replaced) throws IOException {
        if (cluster.json()) {
            context.println(new Json()
                    .object()
                    .field("service", service)
                    .field("node", node)
                    .field("id", id)
                    .field("replaced_address", replaced.orElse(""))
                    .endObject()
                    .take());
        } else {
            context.println("registered " + service + " " + node + " " + id);
            replaced.ifPresent(before -> context.err()
                    .println("store: this replaces the instance at " + Text.escapeControls(before)
                            + "; if that is a different instance, give each its own --node or --id"));
        }
        context.out().flush();
    }
}
