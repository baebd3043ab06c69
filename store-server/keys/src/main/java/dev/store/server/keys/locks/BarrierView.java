package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.BarrierRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The in-memory view of barriers and latches. It wakes the calls that wait for their state to change. */
final class BarrierView implements RecordView {
    private final Object monitor = new Object();
    private Map<LockId, BarrierState> states = new HashMap<>();
    private Map<LockId, BarrierState> loading = new HashMap<>();
    private final Map<LockId, Set<Waiter<?>>> waiting = new HashMap<>();
    private final ViewMemory memory = ViewMemory.part("barriers and latches", 32);
    private long heldBytes;
    /** The revision of the last applied change to a barrier or latch; -1 before the first load. */
    private long revision = -1;

    /** A call that waits until a function of the state returns a non-null result. */
    private record Waiter<T>(
            long revision, Function<BarrierState, @Nullable T> condition, CompletableFuture<T> result) {
        @Nullable
        Runnable evaluate(BarrierState state) {
            T respond = condition.apply(state);
            return respond == null ? null : () -> result.complete(respond);
        }
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(RecordKind.BARRIER, RecordKind.BARRIER_PARTY);
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        synchronized (monitor) {
            BarrierState barrier = states.get(id(namespace, put.getKey()));
            return barrier == null || (kind == RecordKind.BARRIER_PARTY && !barrier.parties.containsKey(put.getKey()));
        }
    }

    @Override
    public void loading() {
        loading = new HashMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        change(loading.computeIfAbsent(id(namespace, key), id -> new BarrierState()), kind, key, present);
    }

    @Override
    public void loaded(long atRevision) {
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            states = loading;
            states.values().forEach(barrier -> barrier.revision = atRevision);
            loading = new HashMap<>();
            revision = atRevision;
            heldBytes =
                    states.values().stream().mapToLong(BarrierState::sizeBytes).sum();
            memory.setHeldBytes(heldBytes);
            new ArrayList<>(waiting.keySet()).forEach(id -> wake(id, woken));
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
                BarrierState barrier = states.computeIfAbsent(id, absent -> new BarrierState());
                heldBytes -= barrier.sizeBytes();
                change(barrier, change.kind(), change.key(), change.current());
                heldBytes += barrier.sizeBytes();
                barrier.revision = atRevision;
                touched.add(id);
            }
            memory.setHeldBytes(heldBytes);
            revision = atRevision;
            for (LockId id : touched) {
                wake(id, woken);
                states.computeIfPresent(id, (same, barrier) -> barrier.isEmpty() ? null : barrier);
            }
        }
        woken.forEach(Runnable::run);
    }

    private static LockId id(String namespace, ByteString key) {
        return new LockId(namespace, RecordKey.parts(key, 1).get(0));
    }

    private static void change(BarrierState barrier, RecordKind kind, ByteString key, @Nullable KeyRecord current) {
        if (kind == RecordKind.BARRIER_PARTY) {
            if (current == null) {
                barrier.parties.remove(key);
            } else {
                barrier.parties.put(key, current.modRevision());
            }
        } else if (BarrierCommands.isLatch(key)) {
            barrier.latch = current == null ? null : parse(current.value()).getLatch();
        } else {
            barrier.openSince = current == null ? 0 : current.createRevision();
        }
    }

    static BarrierRecord parse(ByteString value) {
        try {
            return BarrierRecord.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a barrier record cannot be parsed", e);
        }
    }

    /**
     * Evaluates a function on each state from a revision on, and completes with its first non-null result. Cancel the
     * future to stop waiting. The function must not retain the state, which is mutable.
     */
    <T> CompletableFuture<T> await(LockId id, long from, Function<BarrierState, @Nullable T> condition) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Waiter<T> waiter = new Waiter<>(from, condition, result);
        List<Runnable> woken = new ArrayList<>();
        synchronized (monitor) {
            waiting.computeIfAbsent(id, absent -> new LinkedHashSet<>()).add(waiter);
            wake(id, woken);
        }
        woken.forEach(Runnable::run);
        var _ = result.whenComplete((done, failure) -> {
            if (failure != null) {
                removeWaiter(id, waiter);
            }
        });
        return result;
    }

    /** Some of the barriers that are open although all their parties are gone. */
    List<LockId> abandoned(int limit) {
        synchronized (monitor) {
            return states.entrySet().stream()
                    .filter(barrier -> barrier.getValue().openSince != 0
                            && barrier.getValue().parties.isEmpty())
                    .map(Map.Entry::getKey)
                    .limit(limit)
                    .toList();
        }
    }

    /** Evaluates a function on the current state. */
    <T> T read(LockId id, Function<BarrierState, T> condition) {
        synchronized (monitor) {
            return condition.apply(present(id));
        }
    }

    private BarrierState present(LockId id) {
        BarrierState barrier = states.get(id);
        return barrier == null ? new BarrierState() : barrier;
    }

    private void removeWaiter(LockId id, Waiter<?> waiter) {
        synchronized (monitor) {
            Set<Waiter<?>> ofName = waiting.get(id);
            if (ofName != null && ofName.remove(waiter) && ofName.isEmpty()) {
                waiting.remove(id);
            }
        }
    }

    private void wake(LockId id, List<Runnable> woken) {
        Set<Waiter<?>> ofName = waiting.get(id);
        if (ofName == null) {
            return;
        }
        BarrierState state = present(id);
        ofName.removeIf(waiter -> {
            Runnable respond = waiter.revision > revision ? null : waiter.evaluate(state);
            if (respond != null) {
                woken.add(respond);
            }
            return respond != null;
        });
        if (ofName.isEmpty()) {
            waiting.remove(id);
        }
    }
}
