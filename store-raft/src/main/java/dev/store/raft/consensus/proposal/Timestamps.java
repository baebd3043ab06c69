package dev.store.raft.consensus.proposal;

import java.util.function.LongSupplier;

/** Chooses the timestamps of a member's log entries. Only the proposer's thread uses it. */
final class Timestamps {
    private final LongSupplier appliedMs;
    private long lastOwnMs;

    /** @param appliedMs the timestamp of the last applied entry; 0 if there is none */
    Timestamps(LongSupplier appliedMs) {
        this.appliedMs = appliedMs;
    }

    /** Returns the timestamp for a new entry: the clock's time, unless an earlier entry has a later one. */
    long next(long clockMs) {
        lastOwnMs = Math.max(Math.max(lastOwnMs, appliedMs.getAsLong()), clockMs);
        return lastOwnMs;
    }
}
