package dev.store.raft.consensus.snapshot;

import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.ratis.log.LogMemory;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers a snapshot when enough bytes or entries were written to the log, or enough time has passed, since the last one. Ratis'
 * own trigger counts only entries, which says nothing about their size.
 */
public final class SnapshotSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

    private final SnapshotStore snapshots;
    private final SnapshotRequests.Taker ratis;
    private final Progress progress;
    private final long afterBytes;
    private final long afterEntries;
    private final Duration after;
    private long bytesAtLast;
    private long lastNanos = System.nanoTime();
    private long indexAtLast = -1;
    private boolean inFlight;

    /** The member's apply progress, and access to its state. */
    public interface Progress {
        /** The bytes of entries applied since startup. */
        long bytesApplied();

        /** The index of the last applied entry. */
        long appliedIndex();

        /** Flushes the state to disk. */
        void flush();
    }

    public SnapshotSchedule(
            ReplicaOptions.Storage options,
            LogMemory memory,
            SnapshotStore snapshots,
            SnapshotRequests.Taker ratis,
            Progress progress) {
        this.snapshots = snapshots;
        this.ratis = ratis;
        this.progress = progress;
        this.afterBytes = options.snapshotAfterLogBytes();
        this.afterEntries = memory.snapshotAfterEntries();
        this.after = options.snapshotAfter();
    }

    /** Takes a snapshot if one is due. Called by one thread, which may block on disk I/O. */
    public void check() {
        SnapshotStore.Snapshot newest = snapshots.latest();
        long snapshotIndex = newest == null ? -1 : newest.position().getIndex();
        if (snapshotIndex != indexAtLast) {
            // This includes a snapshot that was installed, or that Ratis took by itself.
            indexAtLast = snapshotIndex;
            bytesAtLast = progress.bytesApplied();
            lastNanos = System.nanoTime();
        }
        boolean enough = progress.bytesApplied() - bytesAtLast >= afterBytes
                || progress.appliedIndex() - snapshotIndex >= afterEntries;
        // Zero is "never", not "always".
        boolean late = !after.isZero()
                && System.nanoTime() - lastNanos >= after.toNanos()
                && progress.appliedIndex() > snapshotIndex;
        if ((enough || late) && !inFlight()) {
            take();
        }
    }

    private synchronized boolean inFlight() {
        return inFlight;
    }

    private synchronized void setInFlight(boolean now) {
        inFlight = now;
    }

    private void take() {
        // Flush in advance, so that the snapshot blocks the apply thread for less time.
        progress.flush();
        setInFlight(true);
        try {
            var _ = SnapshotRequests.take(ratis).whenComplete((reply, failure) -> {
                setInFlight(false);
                if (failure != null || !reply.isSuccess()) {
                    LOG.warn(
                            "cannot take a snapshot: {}",
                            ReplicaException.describe(failure != null ? failure : reply.getException()));
                }
            });
        } catch (IOException e) {
            setInFlight(false);
            LOG.warn("cannot take a snapshot: {}", ReplicaException.describe(e));
        }
    }
}
