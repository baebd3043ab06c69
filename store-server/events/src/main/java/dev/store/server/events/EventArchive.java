package dev.store.server.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.v1.Command;
import dev.store.server.events.EventIndex.Position;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the operators' changes as records before their history is compacted, and deletes them when they are too old or too many. All
 * members compute the same record for an event, so the writes need no conditions.
 */
final class EventArchive {
    private static final Logger LOG = LoggerFactory.getLogger(EventArchive.class);
    private static final Caller JOB = Caller.job("events");
    private static final int COMMAND_RECORDS = 500;
    private static final int COMMAND_BYTES = 256 << 10;

    private final ServerContext context;
    private final ArchiveView view;
    private final RetainedEvents changes;
    private final long retentionMs;

    EventArchive(ServerContext context, ArchiveView view, RetainedEvents changes, Duration retention) {
        this.context = context;
        this.view = view;
        this.changes = changes;
        this.retentionMs = retention.toMillis();
    }

    /** Stores the events up to and including a revision. A full disk does not fail this, because the compaction is what frees it. */
    CompletableFuture<?> save(long revision) {
        return context.records()
                .fresh(ReadOptions.getDefaultInstance())
                .thenCompose(_ -> context.reads().pool().submit(() -> changes.unarchived(revision)))
                .thenCompose(events -> isEnabled() ? put(events) : CompletableFuture.completedFuture(null))
                .exceptionallyCompose(failure -> {
                    if (GrpcErrors.fromGrpc(failure).code() != ErrorCode.NO_SPACE) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    LOG.warn("the disk is full, so the events up to revision {} are not kept", revision);
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** Stores the events that a restore has left, if there are any. Every restored member has the same ones. */
    CompletableFuture<?> save(RestoredEvents restored) {
        if (!isEnabled() || !restored.exist()) {
            return CompletableFuture.completedFuture(null);
        }
        return put(view.lacking(restored.read()))
                .thenRunAsync(restored::delete, context.threads().background());
    }

    private boolean isEnabled() {
        return context.replica().featureLevel() >= FeatureLevel.STAGED_RELEASES;
    }

    /** Deletes the expired events, and then those that exceed the archive's size. */
    CompletableFuture<?> trim() {
        Executor background = context.threads().background();
        return CompletableFuture.supplyAsync(() -> view.read(this::expired), background)
                .thenCompose(this::delete)
                .thenApplyAsync(_ -> view.read(events -> events.evictionFor(ArchiveView.MAX_BYTES)), background)
                .thenCompose(eviction -> put(eviction.gaps()).thenCompose(_ -> delete(eviction.removed())));
    }

    private List<Position> expired(EventIndex events) {
        return events.through(context.replica().history().compactRevision()).entrySet().stream()
                .takeWhile(each -> context.clock()
                                .ageMs(
                                        each.getValue().getAtMs(),
                                        each.getValue().getRevision())
                        > retentionMs)
                .map(Map.Entry::getKey)
                .toList();
    }

    private CompletableFuture<Void> put(Map<Position, ChangeEvent> events) {
        List<Command> commands = new ArrayList<>();
        for (Iterator<Map.Entry<Position, ChangeEvent>> rest = events.entrySet().iterator(); rest.hasNext(); ) {
            RecordCommand command = RecordCommand.by(JOB);
            for (int records = 0, bytes = 0;
                    rest.hasNext() && records < COMMAND_RECORDS && bytes < COMMAND_BYTES;
                    records++) {
                Map.Entry<Position, ChangeEvent> event = rest.next();
                command.put(event.getKey().key(), event.getValue());
                bytes += event.getValue().getSerializedSize();
            }
            commands.add(command.build());
        }
        return Sweep.inBatches(commands, 1, one -> context.records().commitAndAwaitViews(one.getFirst()))
                .thenRun(() -> {});
    }

    private CompletableFuture<?> delete(List<Position> positions) {
        return Sweep.inBatches(positions, COMMAND_RECORDS, batch -> {
            RecordCommand command = RecordCommand.by(JOB);
            batch.forEach(position -> command.delete(position.key()));
            return context.records().commitAndAwaitViews(command.build());
        });
    }
}
