package dev.store.raft.storage;

import java.nio.file.Path;

/**
 * An ordered key-value store of byte rows, with atomic write batches and snapshot reads. Thread-safe.
 *
 * <p>A write survives a crash of the process only after a flush. But what survives is always a prefix of the batches,
 * never part of a batch. Replaying the Raft log restores the rest.
 */
public interface OrderedStore extends AutoCloseable {
    /**
     * The first byte of the rows of the revision log. Their keys rise from batch to batch, and they are rarely
     * rewritten. They are stored in separate files, so a cursor must not span both these and other rows. This is a
     * stored format.
     */
    byte LOG = 'r';

    /** Returns a reader that sees the latest state on each call. It need not be closed. */
    OrderedReader latest();

    /** Opens a reader on a snapshot of the current state. */
    OrderedReader snapshot();

    /** Writes a batch atomically. */
    void write(WriteBatchBuffer batch);

    /** Flushes all data in memory to files. */
    void flush();

    /** Creates a copy of the current state in a new directory on the same file system. */
    void checkpoint(Path directory);

    /** Hints that many rows in a range were deleted, so that their disk space should be reclaimed. */
    void reclaim(byte[] from, byte[] to);

    /** Returns size statistics. */
    Stats stats();

    /** Closes the store. Snapshot readers stay usable until they are closed. */
    @Override
    void close();

    /**
     * The size statistics of a store.
     *
     * @param diskBytes the size of all files and memtables
     * @param liveBytes the estimated size of the rows that are not deleted
     * @param estimatedRows the estimated number of rows
     */
    record Stats(long diskBytes, long liveBytes, long estimatedRows) {}
}
