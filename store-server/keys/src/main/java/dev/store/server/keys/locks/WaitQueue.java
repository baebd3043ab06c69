package dev.store.server.keys.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one lock, ordered by fencing token. The holders are a prefix of the queue, and all later entries wait.
 *
 * <p>The holders are updated incrementally: a change costs one step for each entry that it grants.
 */
final class WaitQueue {
    private final TreeMap<Long, QueueEntry> entries = new TreeMap<>();
    /** Entries with a token up to this one hold the lock. */
    private long heldUpTo;

    private int holders;
    private long sizeBytes;

    /** Adds an entry, or replaces the one with its token. */
    void put(QueueEntry entry) {
        load(entry);
        grantWaiters();
    }

    void remove(long token) {
        QueueEntry removed = entries.remove(token);
        if (removed != null) {
            sizeBytes -= removed.sizeBytes();
            holders -= token <= heldUpTo ? 1 : 0;
        }
        grantWaiters();
    }

    /** The estimated heap size; 0 if empty. */
    long sizeBytes() {
        return isEmpty() ? 0 : 250 + sizeBytes;
    }

    /** Adds an entry in any order; {@link #loaded} must follow. */
    void load(QueueEntry entry) {
        QueueEntry before = entries.put(entry.token(), entry);
        sizeBytes += entry.sizeBytes() - (before == null ? 0 : before.sizeBytes());
    }

    void loaded() {
        heldUpTo = 0;
        holders = 0;
        grantWaiters();
    }

    private void grantWaiters() {
        Map.Entry<Long, QueueEntry> next = entries.higherEntry(heldUpTo);
        while (next != null && fits(next.getValue())) {
            heldUpTo = next.getKey();
            holders++;
            next = entries.higherEntry(heldUpTo);
        }
    }

    /** Whether the next entry can be granted alongside the current holders. */
    boolean fits(QueueEntry next) {
        return switch (next.queue().kind()) {
            case EXCLUSIVE -> holders == 0;
            case SHARED ->
                holders == 0 || entries.firstEntry().getValue().queue().equals(next.queue());
            case SEMAPHORE -> holders < next.queue().permits();
        };
    }

    @Nullable
    QueueEntry get(long token) {
        return entries.get(token);
    }

    boolean holds(long token) {
        return token <= heldUpTo && entries.containsKey(token);
    }

    /** Entries with a token up to this one hold the lock. */
    long heldUpTo() {
        return heldUpTo;
    }

    /** The entry that has held the lock longest; null if there is none. */
    @Nullable
    QueueEntry first() {
        return entries.isEmpty() ? null : entries.firstEntry().getValue();
    }

    int holders() {
        return holders;
    }

    int size() {
        return entries.size();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The first holders. */
    List<QueueEntry> holders(int limit) {
        return first(entries.headMap(heldUpTo, true), limit);
    }

    /** The first waiters. */
    List<QueueEntry> waiters(int limit) {
        return first(entries.tailMap(heldUpTo, false), limit);
    }

    private static List<QueueEntry> first(Map<Long, QueueEntry> part, int limit) {
        return new ArrayList<>(part.values().stream().limit(limit).toList());
    }

    /** The number of permits; 0 if the lock is not a semaphore. */
    int permits() {
        QueueEntry first = first();
        return (first == null || first.queue().kind() != dev.store.raft.keyspace.LockQueue.Kind.SEMAPHORE)
                ? 0
                : first.queue().permits();
    }
}
