package dev.store.cli.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store events} command: show who changed what and why. */
@Command(
        name = "events",
        header = "Show who changed what and why, or follow the changes.",
        description = {
            "Shows the operators' changes, oldest first: configuration, policies, drains, weights, failovers, regions and access."
                    + " They are kept for 30 days by default. You see only what you may read.",
            "Changes of access, links and evacuations are in the namespace default."
        },
        footer = {
            "",
            "Examples:",
            "  store events --since 1h --all-namespaces",
            "  store events --name payments --kind config,traffic",
            "  store events --principal alice --since 7d",
            "  store events --follow -o json"
        })
public final class EventsCommand extends CallCommand {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 100_000;
    private static final long RETRY_MILLIS = 500;

    /** The server reports progress every 10 s. */
    private static final long SILENCE_MILLIS = 30_000;

    @Mixin
    final EventFilterOptions filter = new EventFilterOptions();

    @Option(
            names = "--limit",
            paramLabel = "N",
            order = 10,
            description = "Show the latest N events. Default: 50; 100000 with --since; else none with --follow.")
    @Nullable
    Integer limit;

    @Option(
            names = "--follow",
            order = 11,
            description =
                    "Print new events until Ctrl-C, and continue when members fail. With -o json, each is one line.")
    boolean follow;

    @Mixin
    final ReadFlags read = new ReadFlags();

    /** All events up to this revision have been printed. */
    private long printed;

    public EventsCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (limit != null && (limit < 1 || limit > MAX_LIMIT)) {
            throw new IllegalArgumentException("--limit: " + limit + " (expected: 1 to " + MAX_LIMIT + ")");
        }
        EventFilter selected = filter.toProto();
        if (follow && selected.getUntilMs() != 0) {
            throw new IllegalArgumentException("--follow and --until (expected: one of them)");
        }
        ListEventsRequest request = ListEventsRequest.newBuilder()
                .setNamespace(selected.getAllNamespaces() ? "" : namespace())
                .setFilter(selected)
                .setRead(read.options())
                .build();
        int wanted = limit != null ? limit : selected.getSinceMs() != 0 ? MAX_LIMIT : follow ? 0 : DEFAULT_LIMIT;
        EventSearch found = EventSearch.run(client, request, wanted, 0);
        if (follow) {
            printLines(found.events(), found.revision());
            found.warnings().forEach(this::warn);
            return followForever(client, request);
        }
        Listing<ChangeEvent> events = listing("events", EventText.columns(selected.getAllNamespaces()));
        events.add(found.events());
        int code = events.print(
                filter.noneFound(request.getNamespace()),
                json -> json.field("complete", found.warnings().isEmpty()));
        context.out().flush();
        found.warnings().forEach(this::warn);
        return code;
    }

    private int followForever(BlockingClient client, ListEventsRequest request) throws IOException {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                follow(client, request);
            } catch (StoreException e) {
                if (ExitCode.of(e.code()) != ExitCode.UNAVAILABLE) {
                    throw e;
                }
                warn("cannot reconnect yet: " + e.getMessage());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
        return ExitCode.OK;
    }

    /** Prints the events of one stream, and returns when another one is needed. */
    private void follow(BlockingClient client, ListEventsRequest request) throws IOException {
        // A stream that resumes repeats the fragments of a revision, so they wait for the last one.
        List<ChangeEvent> fragments = new ArrayList<>();
        WatchEventsRequest watch = WatchEventsRequest.newBuilder()
                .setNamespace(request.getNamespace())
                .setFilter(request.getFilter())
                .setStartRevision(printed + 1)
                .build();
        AtomicBoolean begun = new AtomicBoolean();
        try {
            client.stream(EventsGrpc.getWatchMethod(), watch, SILENCE_MILLIS, response -> {
                begun.set(true);
                fragments.addAll(response.getEventsList());
                if (!response.getFragment()) {
                    printLines(fragments, response.getRevision());
                    fragments.clear();
                }
            });
        } catch (StoreException e) {
            if (e.code() == ErrorCode.COMPACTED) {
                catchUp(client, request);
            } else if (begun.get()) {
                // Even a denial may pass, because the next call renews the credentials.
                warn("interrupted, reconnecting: " + e.getMessage());
                var _ = client.skipMember();
            } else {
                throw e;
            }
        }
    }

    /** The operators' changes outlast the history. */
    private void catchUp(BlockingClient client, ListEventsRequest request) throws IOException {
        EventSearch missed = EventSearch.run(client, request, MAX_LIMIT, printed);

        missed.warnings().forEach(this::warn);
        printLines(missed.events(), missed.revision());
    }

    private void printLines(List<ChangeEvent> events, long through) throws IOException {
        for (ChangeEvent event : events) {
            context.println(json() ? EventText.json(event) : Text.escapeControls(EventText.line(event)));
        }
        context.out().flush();
        printed = Math.max(printed, through);
    }

    private void warn(String text) {
        context.err().println("store: " + text);
        context.err().flush();
    }
}
