package dev.store.kubernetes;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A deduplicating queue of keys, like client-go's workqueue. A key that changes while a worker has it is handed out
 * again afterwards. Changes take priority over the keys of a round and over retries.
 */
final class WorkQueue {
    private final Set<String> changed = new LinkedHashSet<>();
    private final Set<String> background = new LinkedHashSet<>();
    private final Set<String> active = new HashSet<>();

    synchronized void add(String key) {
        if (changed.add(key)) {
            notifyAll();
        }
    }

    synchronized void addBackground(String key) {
        if (background.add(key)) {
            notifyAll();
        }
    }

    /** Waits for a key that no other worker has. The caller must pass it to {@link #done}. */
    synchronized String take() throws InterruptedException {
        while (true) {
            for (Set<String> keys : List.of(changed, background)) {
                for (String key : keys) {
                    if (active.add(key)) {
                        changed.remove(key);
                        background.remove(key);
                        return key;
                    }
                }
            }
            wait();
        }
    }

    synchronized void done(String key) {
        active.remove(key);
        notifyAll();
    }

    synchronized int size() {
        return active.size()
                + background.size()
                + (int) changed.stream()
                        .filter(key -> !background.contains(key))
                        .count();
    }
}
