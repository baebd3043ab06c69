package dev.store.api.discovery;

import dev.store.api.client.LiveResource;

/** A handle to a service watch, which runs until it is closed or gets a permanent error. */
public interface ServiceWatch extends LiveResource, AutoCloseable {
    /** Closes the watch, and waits up to 5 s for its cache. No listener call starts after this method returns. */
    @Override
    void close();
}
