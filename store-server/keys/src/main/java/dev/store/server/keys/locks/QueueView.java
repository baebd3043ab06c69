package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all lock queues. It wakes exactly those local waiters whose entry is granted or removed.
 *
 * <p>The view may be stale, so a woken call must confirm in the keyspace that its entry still holds the lock.
 */
final class QueueView implements RecordView {
    /** The outcome of waiting for an entry. */
    enum WaitOutcome {
        /** The entry holds the lock. */
        HOLDS,
        /** The entry does not exist. */
        GONE
    }

    /** Receives changes of a lock's longest holder. */
    interface Observer {
        /** Called in order; must not block. */
        void onHolder(long revision, @Nullable QueueEntry holder);
    }

    /** A call that waits for an entry to be granted. */
    private record Waiter(LockId lock, long token, CompletableFuture<WaitOutcome> turn) {}

    private final Object monitor = new Object();
    private TreeMap<LockId, WaitQueue> queues = new TreeMap<>();
    private TreeMap<LockId, WaitQueue> loading = new TreeMap<>();
    private final Map<LockId, TreeMap<Long, List<Waiter>>> waiting = new HashMap<>();
    private final Map<LockId, Set<Observer>> observers = new HashMap<>();
    private final Map<LockId, @Nullable QueueEntry> lastNotified = new HashMap<>();
    private final ViewMemory memory = ViewMemory.part("places at locks", 16);
    private long heldBytes;
    private long holders;
    /** The total number of holders and waiters. */
    private long entryCount;

    /** The revision of the last applied change to a lock; -1 before the first load. */
    private long revision = -1;

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.LOCK_WAITER);
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    /** Only a new entry needs memory. Rewriting an entry changes just the holder's small value. */
    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return put.getAppendRevision();
    }

    @Override
    public void loading() {
        loading = new TreeMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        LockId id = id(namespace, key);
        WaitQueue shown = queues.get(id);
        QueueEntry known = shown == null ? null : shown.get(RecordKey.number(key));
        // Reuse unchanged entries, so that a reload does not need twice the memory.
        loading.computeIfAbsent(id, absent -> new WaitQueue())
                .load(known != null && known.revision() == present.modRevision() ? known : QueueEntry.of(key, present));
    }

    @Override
    public void loaded(long atRevision) {
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            loading.values().forEach(WaitQueue::loaded);
            queues = loading;
            loading = new TreeMap<>();
            revision = atRevision;
            heldBytes = queues.values().stream().mapToLong(WaitQueue::sizeBytes).sum();
            holders = queues.values().stream().mapToLong(WaitQueue::holders).sum();
            entryCount = queues.values().stream().mapToLong(WaitQueue::size).sum();
            memory.setHeldBytes(heldBytes);
            new ArrayList<>(waiting.keySet()).forEach(id -> wake(id, woken));
            new ArrayList<>(observers.keySet()).forEach(id -> notifyObservers(id, woken));
        }
        woken.forEach(Runnable::run);
    }

    @Override
    public void apply(long atRevision, List<RecordChange> changes) {
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            Set<LockId> touched = new LinkedHashSet<>();
            for (RecordChange change : changes) {
                LockId id = id(change.namespace(), change.key());
                KeyRecord current = change.current();
                WaitQueue queue = queues.computeIfAbsent(id, absent -> new WaitQueue());
                heldBytes -= queue.sizeBytes();
                holders -= queue.holders();
                entryCount -= queue.size();
                if (current == null) {
                    queue.remove(RecordKey.number(change.key()));
                } else {
                    queue.put(QueueEntry.of(change.key(), current));
                }
                heldBytes += queue.sizeBytes();
                holders += queue.holders();
                entryCount += queue.size();
                touched.add(id);
            }
            memory.setHeldBytes(heldBytes);
            revision = atRevision;
            for (LockId id : touched) {
                wake(id, woken);
                notifyObservers(id, woken);
                queues.computeIfPresent(id, (same, queue) -> queue.isEmpty() ? null : queue);
            }
        }
        woken.forEach(Runnable::run);
    }

    private static LockId id(String namespace, ByteString key) {
        return new LockId(namespace, RecordKey.parts(key, 1).get(0));
    }

    /** Completes when the entry is granted or removed. Cancel the future to stop waiting. */
    CompletableFuture<WaitOutcome> await(LockId id, long token) {
        CompletableFuture<WaitOutcome> turn = new CompletableFuture<>();
        Waiter waiter = new Waiter(id, token, turn);
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            waiting.computeIfAbsent(id, absent -> new TreeMap<>())
                    .computeIfAbsent(token, absent -> new ArrayList<>(1))
                    .add(waiter);
            wake(id, woken);
        }
        woken.forEach(Runnable::run);
        var _ = turn.whenComplete((done, failure) -> {
            if (failure != null) {
                removeWaiter(waiter);
            }
        });
        return turn;
    }

    private void removeWaiter(Waiter waiter) {
        synchronized (monitor) {
            TreeMap<Long, List<Waiter>> ofLock = waiting.get(waiter.lock);
            List<Waiter> ofEntry = ofLock == null ? null : ofLock.get(waiter.token);
            if (ofLock != null && ofEntry != null && ofEntry.remove(waiter) && ofEntry.isEmpty()) {
                ofLock.remove(waiter.token);
                if (ofLock.isEmpty()) {
                    waiting.remove(waiter.lock);
                }
            }
        }
    }

    /** Removes the waiters whose entries were granted or removed, and adds their wake-ups to the list. */
    private void wake(LockId id, List<Runnable> woken) {
        TreeMap<Long, List<Waiter>> ofLock = waiting.get(id);
        if (ofLock == null) {
            return;
        }
        WaitQueue queue = queues.get(id);
        // Skip entries that are newer than the view. They are missing only because they have not been applied yet.
        NavigableMap<Long, List<Waiter>> known = ofLock.headMap(revision, true);
        for (var each = known.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Long, List<Waiter>> ofEntry = each.next();
            WaitOutcome turn;
            if (queue == null || queue.get(ofEntry.getKey()) == null) {
                turn = WaitOutcome.GONE;
            } else if (queue.holds(ofEntry.getKey())) {
                turn = WaitOutcome.HOLDS;
            } else {
                continue;
            }
            ofEntry.getValue().forEach(waiter -> woken.add(() -> waiter.turn.complete(turn)));
            each.remove();
        }
        if (ofLock.isEmpty()) {
            waiting.remove(id);
        }
    }

    /** Sends the current holder to the observer at once, and then each change. */
    void observe(LockId id, Observer observer) {
        synchronized (monitor) {
            observers.computeIfAbsent(id, absent -> new HashSet<>()).add(observer);
            WaitQueue queue = queues.get(id);
            QueueEntry holder = queue == null ? null : queue.first();
            lastNotified.put(id, holder);
            observer.onHolder(revision, holder);
        }
    }

    void unobserve(LockId id, Observer observer) {
        synchronized (monitor) {
            Set<Observer> ofLock = observers.get(id);
            if (ofLock != null && ofLock.remove(observer) && ofLock.isEmpty()) {
                observers.remove(id);
                lastNotified.remove(id);
            }
        }
    }

    private void notifyObservers(LockId id, List<Runnable> woken) {
        Set<Observer> ofLock = observers.get(id);
        if (ofLock == null) {
            return;
        }
        WaitQueue queue = queues.get(id);
        QueueEntry holder = queue == null ? null : queue.first();
        if (java.util.Objects.equals(holder, lastNotified.get(id))) {
            return;
        }
        lastNotified.put(id, holder);
        long at = revision;
        for (Observer observer : ofLock) {
            woken.add(() -> observer.onHolder(at, holder));
        }
    }

    /** Reports the number of locks, holders and waiters in the whole cluster. */
    void measure(MetricsCollector metrics) {
        synchronized (monitor) {
            metrics.gauge("store_locks", "Number of locks that have a holder or a waiter.", queues.size())
                    .gauge("store_lock_holders", "Number of lock holders in the cluster.", holders)
                    .gauge("store_lock_waiters", "Number of lock waiters in the cluster.", entryCount - holders);
        }
    }

    /** Evaluates a function on the queue of a lock, which is empty if the lock is not in use. */
    <T> T read(LockId id, Function<WaitQueue, T> read) {
        synchronized (monitor) {
            WaitQueue queue = queues.get(id);
            return read.apply(queue == null ? new WaitQueue() : queue);
        }
    }

    /**
     * Evaluates a function on the locks of a namespace whose names follow {@code after} and start with a prefix, in
     * name order.
     */
    <T> List<T> list(
            LockId after,
            String prefix,
            Predicate<String> listed,
            int limit,
            java.util.function.BiFunction<LockId, WaitQueue, T> read) {
        synchronized (monitor) {
            List<T> found = new ArrayList<>();
            LockId from = after.name().compareTo(prefix) < 0 ? new LockId(after.namespace(), prefix) : after;
            for (Map.Entry<LockId, WaitQueue> entry :
                    queues.tailMap(from, !from.equals(after)).entrySet()) {
                LockId id = entry.getKey();
                if (!id.namespace().equals(after.namespace())
                        || !id.name().startsWith(prefix)
                        || found.size() == limit) {
                    break;
                }
                if (listed.test(id.name())) {
                    found.add(read.apply(id, entry.getValue()));
                }
            }
            return found;
        }
    }
}
