package dev.store.cli.keys;

import dev.store.api.client.Bytes;
import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchPlan;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store watch} command: watch keys and print each change. */
@Command(
        name = "watch",
        header = "Watch keys and print each change.",
        description = {
            "Prints each change exactly once, in order and without gaps, even when members fail. Runs"
                    + " until Ctrl-C (exit code 130).",
            "With -o json, each event is one document on one line."
        },
        footer = {
            "",
            "Examples:",
            "  store watch greeting",
            "  store watch config/ --prefix --snapshot   prints the current keys first",
            "  store watch config/ --prefix --rev 1200   starts at revision 1200",
            "  store watch config/ --prefix -o json | while read -r event; do …; done",
            "  store watch ready --limit 1               waits for one change"
        })
public final class WatchCommand extends StreamCommand {
    @Mixin
    final KeyArguments keys = new KeyArguments.Required();

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            order = 3,
            description = "Start at this revision. Default: the next revision.")
    long from;

    @Option(names = "--snapshot", order = 4, description = "Print the current keys and values first.")
    boolean snapshot;

    @Option(names = "--prev", order = 5, description = "Also print the previous value of each change.")
    boolean previous;

    @Option(names = "--no-put", order = 6, description = "Omit puts.")
    boolean noPut;

    @Option(names = "--no-delete", order = 7, description = "Omit deletes.")
    boolean noDelete;

    @Option(
            names = "--progress",
            paramLabel = "TIME",
            order = 8,
            description = "Print the current revision after this much time without changes, such as 10s.")
    @Nullable
    String progress;

    @Option(names = "--limit", paramLabel = "N", order = 9, description = "Exit with code 0 after N changes.")
    long limit;

    public WatchCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(StoreClient client) throws IOException {
        WatchPrinter printer = new WatchPrinter(context, cluster.json(), progress != null, limit);
        try (Watch watch = plan(client).start(printer)) {
            printer.attach(watch);
            if (!printer.awaitCreated(cluster.timeoutMillis())) {
                StoreException cause = printer.interruption();
                throw cause != null
                        ? cause
                        : new StoreException(
                                ErrorCode.DEADLINE_EXCEEDED,
                                "no member accepted the watch within " + cluster.timeoutMillis() + " ms");
            }
            if (context.terminal().err() && !cluster.json()) {
                context.err().println("watching; press Ctrl-C to stop");
            }
            watch.closed().join();
            return ExitCode.OK;
        } catch (CompletionException e) {
            IOException output = printer.outputFailure();
            if (output != null) {
                throw output;
            }
            if (e.getCause() instanceof StoreException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private WatchPlan plan(StoreClient client) {
        WatchPlan plan = client.watch().keys(selection());
        if (from < 0) {
            throw new IllegalArgumentException("--rev: " + from + " (expected: 1 or more)");
        }
        if (from > 0 && snapshot) {
            throw new IllegalArgumentException("--rev and --snapshot (expected: one of them)");
        }
        if (from > 0) {
            plan = plan.from(from);
        }
        if (snapshot) {
            plan = plan.snapshot();
        }
        if (previous) {
            plan = plan.previous();
        }
        if (noPut) {
            plan = plan.noPuts();
        }
        if (noDelete) {
            plan = plan.noDeletes();
        }
        return progress == null
                ? plan
                : plan.progressEvery(Duration.ofMillis(Durations.parseMillis("--progress", progress)));
    }

    private Keys selection() {
        // This call also validates the options.
        var selector = keys.selector();
        return switch (selector.getKindCase()) {
            case KEY -> Keys.of(Bytes.of(selector.getKey()));
            case PREFIX -> Keys.prefix(Bytes.of(selector.getPrefix()));
            default ->
                keys.fromKey
                        ? Keys.from(Bytes.of(selector.getSpan().getStart()))
                        : Keys.between(
                                Bytes.of(selector.getSpan().getStart()),
                                Bytes.of(selector.getSpan().getEnd()));
        };
    }
}
