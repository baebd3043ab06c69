package dev.store.api.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Internal;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Shares one object for each key while anything else refers to it, such as a handle or a timer task. Thread-safe. */
@Internal
public final class WeakValues<K, V> {
    @GuardedBy("this")
    private final Map<K, KeyedReference<V>> values = new HashMap<>();

    private final ReferenceQueue<V> collected = new ReferenceQueue<>();

    private static final class KeyedReference<V> extends WeakReference<V> {
        final Object key;

        KeyedReference(Object key, V value, ReferenceQueue<V> queue) {
            super(value, queue);
            this.key = key;
        }
    }

    /** Returns the object of a key, and creates it if there is none. */
    public synchronized V get(K key, Supplier<V> create) {
        removeCollected();
        KeyedReference<V> known = values.get(key);
        V value = known == null ? null : known.get();
        if (value == null) {
            value = create.get();
            values.put(key, new KeyedReference<>(key, value, collected));
        }
        return value;
    }

    /** The number of keys, for tests. */
    public synchronized int size() {
        removeCollected();
        return values.size();
    }

    @GuardedBy("this")
    private void removeCollected() {
        while (collected.poll() instanceof KeyedReference<?> reference) {
            values.remove(reference.key, reference);
        }
    }
}
