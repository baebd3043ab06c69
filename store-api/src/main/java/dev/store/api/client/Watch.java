package dev.store.api.client;

import java.util.concurrent.CompletableFuture;

/** A handle to a running watch. Thread-safe. */
public sealed interface Watch extends LiveResource, AutoCloseable permits ResumableWatch {
    /** Requests a {@link WatchListener#onProgress} call, which follows once all earlier events have been delivered. */
    void requestProgress();

    /**
     * Completes after {@link WatchListener#onClosed}. It completes exceptionally, with a
     * {@link dev.store.api.error.StoreException}, unless the watch was closed by {@link #close()}.
     */
    CompletableFuture<Void> closed();

    /** Closes the watch. Undelivered events are dropped; a listener call in progress is not interrupted. */
    @Override
    void close();
}
