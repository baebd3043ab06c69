package dev.store.api.locks;

import dev.store.api.client.LiveResource;
import java.util.concurrent.CompletableFuture;

/** A handle to a running observation of a lock's holder. */
public interface Observation extends LiveResource, AutoCloseable {
    /** Completes when the observation is closed. Fails if the cluster rejects it or the listener throws. */
    CompletableFuture<Void> ended();

    @Override
    void close();
}
