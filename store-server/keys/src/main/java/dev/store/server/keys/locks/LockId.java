package dev.store.server.keys.locks;

import java.util.Comparator;

/**
 * Identifies a lock, barrier or latch.
 *
 * @param namespace a valid namespace, never empty
 * @param name a valid name
 */
record LockId(String namespace, String name) implements Comparable<LockId> {
    private static final Comparator<LockId> ORDER =
            Comparator.comparing(LockId::namespace).thenComparing(LockId::name);

    @Override
    public int compareTo(LockId other) {
        return ORDER.compare(this, other);
    }
}
