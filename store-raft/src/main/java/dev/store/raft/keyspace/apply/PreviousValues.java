package dev.store.raft.keyspace.apply;

import dev.store.raft.keyspace.KeyRecord;

/**
 * Limits the bytes of replaced and deleted values that one log entry keeps in memory for watchers. Beyond the limit,
 * previous records are kept without their values. A watcher that needs those values reads them from the history, in
 * parts.
 */
final class PreviousValues {
    /** The limit for all commands of an entry together. */
    static final long MAX_BYTES = 16L << 20;

    private final long maxBytes;
    private long bytes;

    PreviousValues(int heapDivisor) {
        this.maxBytes = MAX_BYTES / heapDivisor;
    }

    /** Returns the record if its value is within the limit, and otherwise a copy without the value. */
    KeyRecord held(KeyRecord previous) {
        if (bytes + previous.value().size() > maxBytes) {
            return previous.withoutValue();
        }
        bytes += previous.value().size();
        return previous;
    }
}
