package dev.store.raft.storage;

/** Iterates over rows in unsigned byte order, within fixed bounds. Not thread-safe. Close it promptly. */
public interface RowCursor extends AutoCloseable {
    /** Moves to the first row at or after the key; false if there is none within the bounds. */
    boolean seek(byte[] key);

    /** Moves to the last row at or before the key; false if there is none within the bounds. */
    boolean seekForPrevious(byte[] key);

    /** Moves to the first row. */
    boolean first();

    /** Moves to the last row. */
    boolean last();

    /** Moves to the next row. */
    boolean next();

    /** Moves to the previous row. */
    boolean previous();

    /** The key of the current row. */
    byte[] key();

    /** The value of the current row. */
    byte[] value();

    @Override
    void close();
}
