package dev.store.api.locks;

import dev.store.api.client.LiveResource;
import dev.store.api.error.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A handle to a running observation of a lock's holder. */
public interface Observation extends LiveResource, AutoCloseable {
    /** Completes when the observation is closed. Fails if the cluster rejects it or the listener throws. */
    CompletableFuture<Void> ended();

    /** {@inheritDoc} The default serves only implementations outside this library. */
    @Override
    default boolean stale() {
        return false;
    }

    @Override
    default Optional<StoreException> error() {
        return Optional.empty();
    }

    @Override
    void close();
}
