package dev.store.api.discovery;

import dev.store.api.error.StoreException;
import java.util.List;

/** Receives the updates of a service watch. Its methods are called one at a time, and may block. */
public interface ServiceListener {
    /** Receives the initial state of a service, or a change. Changes in quick succession may be coalesced. */
    void onUpdate(Update update);

    /** Called when the initial state has been delivered, and again after each reconnection. */
    default void onComplete(long revision) {}

    /** The connection was lost. The watch resumes automatically, and the last delivered state remains in effect. */
    default void onInterrupted(StoreException cause) {}

    /**
     * Called last if an error has ended the watch for good, or with CANCELED if the client was closed. It is not called after
     * {@link ServiceWatch#close}. By default, it reports the cause to {@link #onInterrupted}.
     */
    default void onEnded(StoreException cause) {
        onInterrupted(cause);
    }

    /**
     * An update of one service.
     *
     * @param state the current state of the service
     * @param changed instances that were added or changed since the last update
     * @param removed instances that were removed since the last update
     */
    record Update(ServiceState state, List<ServiceInstance> changed, List<ServiceInstance> removed) {
        public Update {
            changed = List.copyOf(changed);
            removed = List.copyOf(removed);
        }
    }
}
