package dev.store.api.locks;

import dev.store.api.client.Calls;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Reference counts for a client's entries in lock queues and barriers. An owner has one entry per lease, however many
 * of its requests wait for it or hold it. The entry is removed when the last reference is dropped.
 */
final class QueueEntries {
    /** The identity of an entry in the cluster. */
    record Id(String queue, String owner, long leaseId) {}

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    /**
     * After this time, a cancelled call can no longer take effect, because members propose a write within 10 s or not at all. The
     * exception is a paused member, which reads the request only when it resumes.
     */
    private static final Duration SETTLED = Duration.ofSeconds(15);

    private final Calls calls;
    private final Duration settled;
    private final Map<Id, Integer> users = new HashMap<>();
    private final Map<Id, QueueEntryRemoval> removals = new HashMap<>();

    QueueEntries(Calls calls) {
        this(calls, SETTLED);
    }

    QueueEntries(Calls calls, Duration settled) {
        this.calls = calls;
        this.settled = settled;
    }

    Duration settled() {
        return settled;
    }

    Calls calls() {
        return calls;
    }

    /**
     * Adds a reference to an entry.
     *
     * @return a future that completes when the entry may be requested, so that a pending removal cannot delete the new
     *     entry
     */
    synchronized CompletableFuture<Void> join(Id id) {
        users.merge(id, 1, Integer::sum);
        QueueEntryRemoval before = removals.get(id);
        return before == null ? NOTHING : before.done();
    }

    /** Drops a reference to an entry that is known to be gone, or to expire on its own. */
    synchronized void dropReference(Id id) {
        users.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Drops a reference, and removes the entry if it was the last one.
     *
     * @return the result of the first removal attempt
     */
    CompletableFuture<Void> leave(Id id, QueueEntryRemoval removal) {
        synchronized (this) {
            dropReference(id);
            if (users.containsKey(id)) {
                return NOTHING;
            }
            removals.put(id, removal);
        }
        return start(id, removal);
    }

    /**
     * Removes an unreferenced entry that may still exist, after any pending removal. New requests wait for this to
     * finish.
     */
    void clear(Id id, QueueEntryRemoval removal) {
        QueueEntryRemoval before;
        synchronized (this) {
            if (users.containsKey(id)) {
                return;
            }
            before = removals.putIfAbsent(id, removal);
        }
        if (before == null) {
            var _ = start(id, removal);
        } else {
            var _ = before.done().whenComplete((done, failure) -> {
                clearRemoval(id, before);
                clear(id, removal);
            });
        }
    }

    private CompletableFuture<Void> start(Id id, QueueEntryRemoval removal) {
        var _ = removal.done().whenComplete((done, failure) -> clearRemoval(id, removal));
        return removal.start();
    }

    private synchronized void clearRemoval(Id id, QueueEntryRemoval ended) {
        removals.remove(id, ended);
    }

    /** Whether an entry has no references and no pending removal. */
    synchronized boolean isFree(Id id) {
        return !users.containsKey(id) && !removals.containsKey(id);
    }
}
