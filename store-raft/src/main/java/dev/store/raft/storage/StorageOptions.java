package dev.store.raft.storage;

/**
 * The memory and thread limits of one member's storage.
 *
 * @param blockCacheBytes the size of the block cache, which also accounts for the memtables
 * @param writeBufferBytes the size at which memtables are flushed to files
 * @param backgroundJobs the maximum number of concurrent flushes and compactions
 */
public record StorageOptions(long blockCacheBytes, long writeBufferBytes, int backgroundJobs) {
    /** Suits a member with about a million keys that shares its machine with other processes. */
    public static final StorageOptions DEFAULT = new StorageOptions(64L << 20, 16L << 20, 2);

    public StorageOptions {
        if (blockCacheBytes < 1 << 20) {
            throw new IllegalArgumentException("blockCacheBytes: " + blockCacheBytes + " (expected: at least 1 MiB)");
        }
        if (writeBufferBytes < 1 << 16) {
            throw new IllegalArgumentException(
                    "writeBufferBytes: " + writeBufferBytes + " (expected: at least 64 KiB)");
        }
        if (backgroundJobs < 1) {
            throw new IllegalArgumentException("backgroundJobs: " + backgroundJobs + " (expected: at least 1)");
        }
    }
}
