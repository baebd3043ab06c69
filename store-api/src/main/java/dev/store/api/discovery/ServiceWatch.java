package dev.store.api.discovery;

import dev.store.api.client.LiveResource;
import dev.store.api.error.StoreException;
import java.util.Optional;

/** A handle to a service watch, which runs until it is closed or gets a permanent error. */
public interface ServiceWatch extends LiveResource, AutoCloseable {
    /** {@inheritDoc} The default serves only implementations outside this library. */
    @Override
    default boolean stale() {
        return false;
    }

    @Override
    default Optional<StoreException> error() {
        return Optional.empty();
    }

    /** Closes the watch, and waits up to 5 s for its cache. No listener call starts after this method returns. */
    @Override
    void close();
}
