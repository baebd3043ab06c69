package dev.store.server.service.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ViewMemory;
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
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all lock queues. It wakes exactly those local waiters whose entry is granted or removed.
 *
 * <p>The view may be stale, so a woken call must confirm in the keyspace that its entry still holds the lock.
 */
final class QueueView implements RecordView {
    /** The outcome of waiting for an entry. */
    enum Turn {
        /** The entry holds the lock. */
        HOLDS,
        /** The entry does not exist. */
        GONE
    }

    /** Receives changes of a lock's longest holder. */
    interface Observer {
        /** Called in order; must not block. */
        void onHolder(long revision, @Nullable Entry holder);
    }

    /** A call that waits for an entry to be granted. */
    private record Waiting(LockId lock, long token, CompletableFuture<Turn> turn) {}

    private final Object monitor = new Object();
    private TreeMap<LockId, Queue> queues = new TreeMap<>();
    private TreeMap<LockId, Queue> loading = new TreeMap<>();
    private final Map<LockId, TreeMap<Long, List<Waiting>>> waiting = new HashMap<>();
    private final Map<LockId, Set<Observer>> observers = new HashMap<>();
    private final Map<LockId, @Nullable Entry> told = new HashMap<>();
    private final ViewMemory memory = ViewMemory.part("places at locks", 16);
    private long heldBytes;
    private long holders;
    /** The total number of holders and waiters. */
    private long places;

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
        Queue shown = queues.get(id);
        Entry known = shown == null ? null : shown.get(RecordKey.number(key));
        // Reuse unchanged entries, so that a reload does not need twice the memory.
        loading.computeIfAbsent(id, absent -> new Queue())
                .load(known != null && known.revision() == present.modRevision() ? known : Entry.of(key, present));
    }

    @Override
    public void loaded(long atRevision) {
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            loading.values().forEach(Queue::loaded);
            queues = loading;
            loading = new TreeMap<>();
            revision = atRevision;
            heldBytes = queues.values().stream().mapToLong(Queue::sizeBytes).sum();
            holders = queues.values().stream().mapToLong(Queue::holders).sum();
            places = queues.values().stream().mapToLong(Queue::size).sum();
            memory.setHeldBytes(heldBytes);
            new ArrayList<>(waiting.keySet()).forEach(id -> wake(id, woken));
            new ArrayList<>(observers.keySet()).forEach(id -> tell(id, woken));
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
                Queue queue = queues.computeIfAbsent(id, absent -> new Queue());
                heldBytes -= queue.sizeBytes();
                holders -= queue.holders();
                places -= queue.size();
                if (current == null) {
                    queue.remove(RecordKey.number(change.key()));
                } else {
                    queue.put(Entry.of(change.key(), current));
                }
                heldBytes += queue.sizeBytes();
                holders += queue.holders();
                places += queue.size();
                touched.add(id);
            }
            memory.setHeldBytes(heldBytes);
            revision = atRevision;
            for (LockId id : touched) {
                wake(id, woken);
                tell(id, woken);
                queues.computeIfPresent(id, (same, queue) -> queue.isEmpty() ? null : queue);
            }
        }
        woken.forEach(Runnable::run);
    }

    private static LockId id(String namespace, ByteString key) {
        return new LockId(namespace, RecordKey.parts(key, 1).get(0));
    }

    /** Completes when the entry is granted or removed. Cancel the future to stop waiting. */
    CompletableFuture<Turn> await(LockId id, long token) {
        CompletableFuture<Turn> turn = new CompletableFuture<>();
        Waiting waiter = new Waiting(id, token, turn);
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            waiting.computeIfAbsent(id, absent -> new TreeMap<>())
                    .computeIfAbsent(token, absent -> new ArrayList<>(1))
                    .add(waiter);
            wake(id, woken);
        }
        woken.forEach(Runnable::run);
        var unused = turn.whenComplete((done, failure) -> {
            if (failure != null) {
                forget(waiter);
            }
        });
        return turn;
    }

    private void forget(Waiting waiter) {
        synchronized (monitor) {
            TreeMap<Long, List<Waiting>> ofLock = waiting.get(waiter.lock);
            List<Waiting> ofEntry = ofLock == null ? null : ofLock.get(waiter.token);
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
        TreeMap<Long, List<Waiting>> ofLock = waiting.get(id);
        if (ofLock == null) {
            return;
        }
        Queue queue = queues.get(id);
        // Skip entries that are newer than the view. They are missing only because they have not been applied yet.
        NavigableMap<Long, List<Waiting>> known = ofLock.headMap(revision, true);
        for (var each = known.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Long, List<Waiting>> ofEntry = each.next();
            Turn turn;
            if (queue == null || queue.get(ofEntry.getKey()) == null) {
                turn = Turn.GONE;
            } else if (queue.holds(ofEntry.getKey())) {
                turn = Turn.HOLDS;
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
            Queue queue = queues.get(id);
            Entry holder = queue == null ? null : queue.first();
            told.put(id, holder);
            observer.onHolder(revision, holder);
        }
    }

    void unobserve(LockId id, Observer observer) {
        synchronized (monitor) {
            Set<Observer> ofLock = observers.get(id);
            if (ofLock != null && ofLock.remove(observer) && ofLock.isEmpty()) {
                observers.remove(id);
                told.remove(id);
            }
        }
    }

    private void tell(LockId id, List<Runnable> woken) {
        Set<Observer> ofLock = observers.get(id);
        if (ofLock == null) {
            return;
        }
        Queue queue = queues.get(id);
        Entry holder = queue == null ? null : queue.first();
        if (java.util.Objects.equals(holder, told.get(id))) {
            return;
        }
        told.put(id, holder);
        long at = revision;
        for (Observer observer : ofLock) {
            woken.add(() -> observer.onHolder(at, holder));
        }
    }

    /** Reports the number of locks, holders and waiters in the whole cluster. */
    void measure(MetricsCollector figures) {
        synchronized (monitor) {
            figures.gauge("store_locks", "Number of locks that have a holder or a waiter.", queues.size())
                    .gauge("store_lock_holders", "Number of lock holders in the cluster.", holders)
                    .gauge("store_lock_waiters", "Number of lock waiters in the cluster.", places - holders);
        }
    }

    /** Evaluates a function on the queue of a lock, which is empty if the lock is not in use. */
    <T> T read(LockId id, Function<Queue, T> read) {
        synchronized (monitor) {
            Queue queue = queues.get(id);
            return read.apply(queue == null ? new Queue() : queue);
        }
    }

    /**
     * Evaluates a function on the locks of a namespace whose names follow {@code after} and start with a prefix, in
     * name order.
     */
    <T> List<T> list(LockId after, String prefix, int limit, java.util.function.BiFunction<LockId, Queue, T> read) {
        synchronized (monitor) {
            List<T> found = new ArrayList<>();
            LockId from = after.name().compareTo(prefix) < 0 ? new LockId(after.namespace(), prefix) : after;
            for (Map.Entry<LockId, Queue> entry :
                    queues.tailMap(from, !from.equals(after)).entrySet()) {
                LockId id = entry.getKey();
                if (!id.namespace().equals(after.namespace())
                        || !id.name().startsWith(prefix)
                        || found.size() == limit) {
                    break;
                }
                found.add(read.apply(id, entry.getValue()));
            }
            return found;
        }
    }
}
