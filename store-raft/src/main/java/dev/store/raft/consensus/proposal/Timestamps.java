package dev.store.raft.consensus.proposal;

import java.util.function.LongSupplier;

/**
 * Chooses the timestamps of a member's log entries, and tells them apart from those of other members and earlier processes. One thread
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
        if (applied > lastOwnMs) {
            independentMs = applied;
        } else if (independentMs == 0) {
            // A new cluster has nothing older than its first entry.
            independentMs = clockMs;
        }
        lastOwnMs = Math.max(Math.max(lastOwnMs, applied), clockMs);
        return lastOwnMs;
    }

    /** See {@link dev.store.raft.Replica#independentTimeMs}. */
    long independentMs() {
        // Read first, so that lastOwnMs covers this entry if it is an own one.
        long applied = appliedMs.getAsLong();
        return applied > lastOwnMs ? applied : independentMs;
    }
}
