package dev.store.api.client;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Streams all entries of a range of any size, at one revision, in ascending key order.
 *
 * <p>The stream applies backpressure: a member sends chunks only as you request them. If the member fails, the stream
 * resumes on another one. Consume it either with the iterator, which blocks for each chunk, or with {@link #next()}.
 */
public sealed interface EntryStream extends Iterable<Entry>, AutoCloseable permits RangeStream {
    /**
     * Requests the next entries. An empty list marks the end of the stream. The future fails with DEADLINE_EXCEEDED if
     * the entries do not arrive within the timeout of the view that created the stream.
     *
     * @throws IllegalStateException if the future of the previous call has not completed yet
     */
    CompletableFuture<List<Entry>> next();

    /** The revision that is being read; 0 until the first entries arrive. */
    long revision();

    /**
     * Iterates over the remaining entries. Blocks, and throws {@link dev.store.api.error.StoreException} on failure.
     */
    @Override
    Iterator<Entry> iterator();

    /** Cancels the stream. */
    @Override
    void close();
}
