package dev.store.server.kernel.subscription;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Shares a serialized change among the subscribers that need it at about the same time. The garbage collector may
 * drop all entries at any time, so they need no memory budget. Thread-safe.
 *
 * @param <K> identifies a change
 * @param <V> its serialized form
 */
public final class SharedMessages<K, V> {
    /** Bounds a map that has survived into the old generation, where the collector rarely looks at it. */
    private static final int MAX_ENTRIES = 1_024;

    private volatile WeakReference<Map<K, V>> recent = new WeakReference<>(null);

    /** The shared value of a key. It is computed if there is none. */
    public V get(K key, Supplier<V> serialize) {
        Map<K, V> values = recent.get();
        if (values == null || values.size() >= MAX_ENTRIES) {
            values = new ConcurrentHashMap<>();
            recent = new WeakReference<>(values);
        }
        return values.computeIfAbsent(key, absent -> serialize.get());
    }
}
