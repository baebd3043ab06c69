package dev.store.api.configuration;

import dev.store.api.error.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Receives the changes of a configuration subscription. Its methods are called one at a time on a worker thread, and
 * may block. A version is reported as running in the rollout status once {@link #onChange} returns. If that method
 * throws, the exception is reported instead.
 */
public interface ConfigListener {
    /** Receives a version of an entry: first the current one, then each new one in order. */
    void onChange(ConfigChange change);

    /**
     * The placeholders of an entry in a {@linkplain ConfigPlan#resolved resolved} subscription cannot be replaced. The last
     * delivered version stays in effect. If there is none, the entry has failed to load; it is not absent.
     *
     * @param cause has the code PLACEHOLDER_UNRESOLVED or PERMISSION_DENIED
     */
    default void onUnresolved(ConfigName name, StoreException cause) {}

    /** The error of {@link #onUnresolved} is over. If the entry has changed, {@link #onChange} was called first. */
    default void onResolved(ConfigName name) {}

    /**
     * Called after the initial state, and after the changes of each publication. Apply entries that belong together here. An exception
     * does not reject them. A member before version 0.4.0 can split a publication that has a secret or exceeds 1 MiB.
     */
    default void onBatchComplete() {}

    /** Called when the initial state has been delivered, and again after each reconnection. */
    default void onInStep() {}

    /**
     * The connection was lost. The client reconnects automatically, and the application can keep using its current
     * versions.
     */
    default void onInterrupted(StoreException cause) {}

    /** A version was delivered but could not be written to the local cache, which may still hold the previous one. */
    default void onCacheFailure(RuntimeException cause) {}

    /**
     * Called last, when the subscription has closed.
     *
     * @param cause the reason; null if the application closed it
     */
    default void onClosed(@Nullable StoreException cause) {}
}
