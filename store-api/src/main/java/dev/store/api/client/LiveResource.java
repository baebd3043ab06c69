package dev.store.api.client;

import dev.store.api.error.StoreException;
import java.util.Optional;

/**
 * Something that the client keeps current in the background, such as a watch, a subscription or a registration. Thread-safe. The
 * default methods serve only implementations outside this library.
 */
public interface LiveResource {
    /**
     * Whether the resource is not known to be current: it has not loaded yet, has started from a cache, has lost its connection, its
     * permission or its credential, or has ended. It is false again once the resource has caught up.
     */
    default boolean stale() {
        return false;
    }

    /** The error that has ended the resource for good; empty while it runs or retries, and if the application has closed it. */
    default Optional<StoreException> error() {
        return Optional.empty();
    }
}
