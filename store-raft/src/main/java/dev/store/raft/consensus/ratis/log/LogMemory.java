package dev.store.raft.consensus.ratis.log;

/**
 * The limits that keep the Raft log within a share of the heap. Ratis holds an index record in memory for every entry of its log,
 * and the newest two segments whole. Limits in bytes on disk do not bound that: a single small write takes a third as much there.
 */
public record LogMemory(long heapBytes) {
    /** The limits for the heap of this process. */
    public static final LogMemory CURRENT = new LogMemory(Runtime.getRuntime().maxMemory());

    /** A {@code LogRecord} and its {@code TermIndex}, with their map entries, in Ratis 3.3.1. */
    private static final long INDEX_BYTES_PER_ENTRY = 270;

    /** The number of new entries after which a snapshot is due. */
    public long snapshotAfterEntries() {
        return heapBytes / 32 / INDEX_BYTES_PER_ENTRY;
    }

    /** The most entries that may stay before a snapshot, for whatever reason. */
    public long maxEntriesKept() {
        return heapBytes / 6 / INDEX_BYTES_PER_ENTRY;
    }

    /** The largest segment. The log is purged only in whole segments. */
    public long maxSegmentBytes() {
        return heapBytes / 120;
    }
}
