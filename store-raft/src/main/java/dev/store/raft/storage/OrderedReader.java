package dev.store.raft.storage;

import org.jspecify.annotations.Nullable;

/** Reads rows of an {@link OrderedStore}. The code that opens a snapshot reader must close it. */
public interface OrderedReader extends AutoCloseable {
    /** The value of a row, or null. */
    byte @Nullable [] get(byte[] key);

    /** A cursor over the rows {@code from <= key < to}, positioned before the first. */
    RowCursor cursor(byte[] from, byte[] to);

    @Override
    void close();
}
