package dev.store.api.client;

import dev.store.api.error.StoreException;
import java.util.Optional;

/** Something that the client keeps current in the background, such as a watch, a subscription or a registration. Thread-safe. */
public interface LiveResource {
    /**
     * Whether the resource is not known to be current: it has not loaded yet, has started from a cache, has lost its connection, its
     * permission or its credential, or has ended. It is false again once the resource has caught up.
     */
    boolean stale();

    /** The error that has ended the resource for good; empty while it runs or retries, and if the application has closed it. */
    Optional<StoreException> error();
}
