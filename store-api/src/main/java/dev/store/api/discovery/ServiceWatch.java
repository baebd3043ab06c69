package dev.store.api.discovery;

/** A handle to a service watch, which runs until it is closed. */
public interface ServiceWatch extends AutoCloseable {
    /** Closes the watch, and waits up to 5 s for its cache. No listener call starts after this method returns. */
    @Override
    void close();
}
