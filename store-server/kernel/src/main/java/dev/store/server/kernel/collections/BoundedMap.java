package dev.store.server.kernel.collections;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that evicts an entry when it exceeds its maximum size. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1L;

    private final int maxSize;

    private BoundedMap(int maxSize, boolean accessOrder) {
        super(16, 0.75f, accessOrder);
        this.maxSize = maxSize;
    }

    /** Evicts the least recently used entry (LRU). */
    public static <K, V> Map<K, V> lru(int maxSize) {
        return new BoundedMap<>(maxSize, true);
    }

    /** Evicts the entry that was inserted first (FIFO). */
    public static <K, V> Map<K, V> fifo(int maxSize) {
        return new BoundedMap<>(maxSize, false);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxSize;
    }
}
