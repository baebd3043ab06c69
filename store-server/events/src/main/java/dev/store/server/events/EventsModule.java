package dev.store.server.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The server module for change events. */
public final class EventsModule implements ServerModule {
    /** A search first reads the history that was written since. */
    private static final Duration FOLLOW_INTERVAL = Duration.ofSeconds(5);

    /** After a restore, searches miss its events until the first run. */
    private static final Duration RESTORED_INTERVAL = Duration.ofSeconds(1);

    private final ArchiveView view = new ArchiveView();
    private volatile @Nullable EventsService service;
    private volatile @Nullable EventArchive archive;

    @Override
    public List<RecordView> views() {
        return List.of(view);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        RetainedEvents changes = new RetainedEvents(
                context.replica().history(),
                view,
                revision -> context.records()
                        .fresh(Reads.LOCAL.toBuilder()
                                .setAtLeastRevision(revision)
                                .build())
                        .join());
        Duration retention = context.settings().get(EventsSettings.class).retention();
        EventArchive opened = new EventArchive(context, view, changes, retention);
        archive = opened;
        EventsService events = new EventsService(context, changes);
        service = events;
        ports.grpc().add(events);

        RestoredEvents restored = new RestoredEvents(context.settings().node().data());
        Sweep follow = new Sweep(
                "new events",
                () -> CompletableFuture.runAsync(
                                changes::follow, context.threads().background())
                        .thenComposeAsync(
                                _ -> opened.save(restored), context.threads().background()));
        context.threads().every(restored.exist() ? RESTORED_INTERVAL : FOLLOW_INTERVAL, "events", () -> {
            if (context.replica().info().ready()) {
                follow.run();
            }
        });
        context.sweepOnLeader(context.settings().history().checkInterval(), "old events", opened::trim);
    }

    @Override
    public CompletableFuture<?> beforeCompaction(long revision) {
        EventArchive opened = archive;
        return opened == null
                ? CompletableFuture.failedFuture(new StoreException(ErrorCode.NOT_READY, "the member is starting"))
                : opened.save(revision);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        EventsService open = service;
        if (open != null) {
            open.closeStreams(cause);
        }
    }

    @Override
    public void stop() {
        onLeaderLost(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }
}
