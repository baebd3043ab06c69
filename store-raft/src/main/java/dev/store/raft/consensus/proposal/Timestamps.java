package dev.store.raft.consensus.proposal;

import java.util.function.LongSupplier;

/**
 * Chooses the timestamps of a member's log entries, and tells them apart from those of other members and earlier starts. One thread
 * calls {@link #next}; any thread may call {@link #independentMs}.
 */
final class Timestamps {
    private final LongSupplier appliedMs;
    private volatile long lastOwnMs;
    private volatile long independentMs;

    /** @param appliedMs the timestamp of the last applied entry; 0 if there is none */
    Timestamps(LongSupplier appliedMs) {
        this.appliedMs = appliedMs;
    }

    /** Returns the timestamp for a new entry: the clock's time, unless an earlier entry has a later one. */
    long next(long clockMs) {
        long applied = appliedMs.getAsLong();
        // A new cluster has nothing older than its first entry.
        independentMs = applied == 0 ? clockMs : independentAt(applied);
        lastOwnMs = Math.max(Math.max(lastOwnMs, applied), clockMs);
        return lastOwnMs;
    }

    /** See {@link dev.store.raft.Replica#independentTimeMs}. */
    long independentMs() {
        return independentAt(appliedMs.getAsLong());
    }

    /** @param applied read before this call, so that {@code lastOwnMs} covers the entry if it is an own one */
    private long independentAt(long applied) {
        // The minimum discards the timestamp of a first entry that was never committed.
        return applied > lastOwnMs ? applied : Math.min(applied, independentMs);
    }
}
