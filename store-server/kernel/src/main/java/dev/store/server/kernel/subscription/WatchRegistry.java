package dev.store.server.kernel.subscription;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.records.ChangeFanOut;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * This member's watches of one kind of data, by the keys that they cover. A subclass reports the changed keys, and wakes their watches
 * on another thread. Thread-safe.
 */
public abstract class WatchRegistry<K, W extends Subscription> {
    protected final ChangeFanOut<K, W> watches;

    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean stopped;

    /** @param allChanged wakes a watch after all data may have changed */
    @SuppressWarnings("this-escape") // Nothing is dispatched before a change is reported.
    protected WatchRegistry(Executor executor, Consumer<W> allChanged) {
        this.watches = new ChangeFanOut<>(executor, this::dispatch, () -> forEach(allChanged));
    }

    /** The keys of a watch, which never change. */
    protected abstract Collection<K> keys(W watch);

    /** Wakes the watches that a change of a key concerns. Calls never overlap. */
    protected abstract void dispatch(K key);

    /** Adds a watch, and ends it if the member is stopping. */
    protected final W add(W watch) {
        count.incrementAndGet();
        keys(watch).forEach(key -> watches.subscribe(key, watch));
        if (stopped) {
            watch.subscriber().fail(stopping());
        }
        return watch;
    }

    public final void remove(W watch) {
        count.decrementAndGet();
        keys(watch).forEach(key -> watches.unsubscribe(key, watch));
    }

    /** Reports that any key may have changed. */
    public final void replaced() {
        watches.allChanged();
    }

    public final int count() {
        return count.get();
    }

    /** Closes all current watches. */
    public final void closeAll(StoreException cause) {
        forEach(watch -> watch.subscriber().fail(cause));
    }

    /** Closes all current and future watches. */
    public final void stop() {
        stopped = true;
        closeAll(stopping());
    }

    protected final boolean isStopped() {
        return stopped;
    }

    private void forEach(Consumer<W> action) {
        watches.forEach(action);
    }

    private static StoreException stopping() {
        return new StoreException(ErrorCode.NOT_READY, "the member is stopping");
    }
}
