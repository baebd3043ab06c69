package dev.store.jepsen.workload;

import dev.store.api.client.Bytes;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * A simulated application that locks, works and unlocks, with its own Java client. At random it cancels a wait, keeps
 * working after losing the lock, loses its lease while waiting, or dies without unlocking.
 */
final class LockOwner implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration WAIT = Duration.ofMillis(2_500);

    private final StableEndpoints endpoints;
    private final HistoryRecorder recorder;
    private final OperationRecorder calls;
    private final Random mine;
    private final Map<String, FencedResource> resources;
    private volatile StoreClient store;
    /** The lease that has a marker key attached. The key's deletion shows the lease's expiry in the timeline. */
    private long marked;

    /**
     * Creates an owner.
     *
     * @param resources the external resource that each lock protects
     */
    LockOwner(StableEndpoints endpoints, HistoryRecorder recorder, Random mine, Map<String, FencedResource> resources) {
        this.endpoints = endpoints;
        this.recorder = recorder;
        this.calls = new OperationRecorder(recorder);
        this.mine = mine;
        this.resources = resources;
        this.store = endpoints.client().build();
    }

    StoreClient store() {
        return store;
    }

    @Override
    public void close() {
        store.close();
    }

    /** Requests the lock once, and works if it is granted. */
    void turn(LockSpec spec, String name, boolean alone) {
        if (mine.nextInt(30) == 0) {
            loseLeaseWhileWaiting(spec, name);
            return;
        }
        Map<String, Object> key = Map.of("key", name);
        Optional<HeldLock> granted = calls.call(
                "lock",
                null,
                key,
                () -> Cancellations.maybeAbandon(
                        4, store.locks().lock(spec.ttl(TTL).atMost(WAIT)), mine),
                this::granted);
        if (granted.isEmpty()) {
            return;
        }
        HeldLock held = granted.get();
        var _ = held.lost().thenAccept(cause -> lost(held));
        mark(name, held.leaseId());
        boolean dies = mine.nextInt(20) == 0;
        if (dies) {
            // The lease is no longer renewed. Later writes must either still be under the lock or be rejected by
            // fencing.
            lost(held);
            replaceClient();
        }
        if (alone) {
            work(held, dies);
        } else {
            Await.sleep(Duration.ofMillis(mine.nextInt(200)));
        }
        if (!dies) {
            Optional<Long> _ = calls.call(
                    "unlock",
                    held.token(),
                    key,
                    () -> held.unlock().thenApply(done -> held.token()),
                    token -> RandomNodeClient.Completion.of(null, Map.of()));
        }
    }

    /**
     * Requests the lock and revokes the lease while the request waits. The server must then fail the request. A grant that came
     * just before the revocation is correct, and is recorded as lost.
     */
    private void loseLeaseWhileWaiting(LockSpec spec, String name) {
        // The checker takes the client's last revision as that of the grant, so this client must make no other call
        // meanwhile.
        replaceClient();
        Cancellations.resultOf(store.locks().lock(LockSpec.shared("fickle/kept").ttl(TTL)))
                .ifPresent(kept -> mark(name, kept.leaseId()));
        if (marked != 0) {
            try (StoreClient revoker = endpoints.client().build()) {
                calls.call("lock", null, Map.of("key", name), () -> lockAndRevoke(spec, revoker), this::granted)
                        .ifPresent(this::lost);
            }
        }
        // The outcome of the revocation may be unknown, so the lease must not be used again.
        replaceClient();
    }

    private CompletableFuture<HeldLock> lockAndRevoke(LockSpec spec, StoreClient revoker) {
        CompletableFuture<HeldLock> request = store.locks().lock(spec.ttl(TTL).atMost(WAIT));
        var _ = revoker.leases().revoke(marked);
        return request;
    }

    private void replaceClient() {
        store.close();
        store = endpoints.client().build();
        marked = 0;
    }

    private RandomNodeClient.Completion granted(HeldLock held) {
        // No other thread uses this client, so its last revision is the revision of the grant.
        Map<String, Object> facts = new HashMap<>(Map.of("token", held.token(), "revision", store.lastRevision()));
        if (held.leaseId() == marked) {
            facts.put("mark", markOf(held.name(), marked));
        }
        return RandomNodeClient.Completion.of(held.token(), facts);
    }

    private void lost(HeldLock held) {
        new OperationRecorder(recorder).note("lost-lock", held.token(), Map.of("key", held.name()));
    }

    /** The key has the workload's prefix, because the timeline contains no other keys. */
    private static String markOf(String name, long lease) {
        return name.substring(0, name.indexOf('/')) + "/mark/" + lease;
    }

    private void mark(String name, long lease) {
        if (lease != marked) {
            boolean done = calls.call(
                            "mark",
                            lease,
                            Map.of("key", name),
                            () -> store.kv()
                                    .put(Op.put(markOf(name, lease), "owned").lease(lease)),
                            response -> RandomNodeClient.Completion.at(null, response.revision()))
                    .isPresent();
            marked = done ? lease : 0;
        }
    }

    /** Increments the counter in Store and the external one, assuming exclusive access. */
    private void work(HeldLock held, boolean dies) {
        String name = held.name();
        String counter = name + "/count";
        FencedResource resource = resources.computeIfAbsent(name, same -> new FencedResource());
        Optional<Long> count = calls.call(
                        "count",
                        null,
                        Map.of("key", counter),
                        () -> store.kv().get(counter),
                        response -> RandomNodeClient.Completion.at(null, response.revision()))
                .map(response -> response.utf8()
                        .map(value -> Long.parseLong(value.substring(value.indexOf(':') + 1)))
                        .orElse(0L));
        long outside = resource.read(held.token());
        Await.sleep(Duration.ofMillis(mine.nextInt(dies ? (int) (2 * TTL.toMillis()) : 60)));
        count.ifPresent(seen -> {
            Bytes value = Bytes.of(held.token() + ":" + (seen + 1));
            var _ = calls.call(
                    "guarded",
                    List.of(held.token(), seen + 1),
                    Map.of("key", counter),
                    () -> store.kv().put(Op.put(Bytes.of(counter), value).requireLock(name, held.token())),
                    response -> RandomNodeClient.Completion.at(null, response.revision()));
        });
        if (outside >= 0) {
            var _ = calls.call(
                    "resource",
                    List.of(held.token(), outside + 1),
                    Map.of("key", name),
                    () -> resource.write(held.token(), outside + 1)
                            ? CompletableFuture.completedFuture(held)
                            : CompletableFuture.failedFuture(
                                    new StoreException(ErrorCode.LOCK_NOT_HELD, "stale fencing token")),
                    done -> RandomNodeClient.Completion.of(null, Map.of()));
        }
    }
}
