package dev.store.server.kernel.records;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The subscribers of each key. A key without subscribers takes no memory. Thread-safe. */
public sealed class SubscriberIndex<K, S> permits ChangeFanOut {
    private final Map<K, Set<S>> subscribers = new ConcurrentHashMap<>();

    public void subscribe(K key, S subscriber) {
        subscribe(key, subscriber, () -> {});
    }

    /** Adds a subscriber. If it is the key's first, runs {@code onFirst} atomically with the addition. */
    public void subscribe(K key, S subscriber, Runnable onFirst) {
        subscribers.compute(key, (_, present) -> {
            if (present == null) {
                onFirst.run();
            }
            Set<S> set = present == null ? ConcurrentHashMap.newKeySet(1) : present;
            set.add(subscriber);
            return set;
        });
    }

    public void unsubscribe(K key, S subscriber) {
        unsubscribe(key, subscriber, () -> {});
    }

    /** Removes a subscriber. If it was the key's last, runs {@code onLast} atomically with the removal. */
    public void unsubscribe(K key, S subscriber, Runnable onLast) {
        subscribers.computeIfPresent(key, (_, set) -> {
            set.remove(subscriber);
            if (!set.isEmpty()) {
                return set;
            }
            onLast.run();
            return null;
        });
    }

    public Set<S> subscribers(K key) {
        return subscribers.getOrDefault(key, Set.of());
    }

    /** Calls the action for every subscriber, once for each of its keys. */
    public void forEach(Consumer<S> action) {
        subscribers.values().forEach(set -> set.forEach(action));
    }
}
