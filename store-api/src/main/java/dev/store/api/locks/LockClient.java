package dev.store.api.locks;

import dev.store.api.Internal;
import dev.store.api.client.Bytes;
import dev.store.api.client.Calls;
import dev.store.api.client.LeaseClient;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.DescribeLockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.VerifyLockRequest;
import dev.store.api.v1.VerifyLockResponse;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Locks, semaphores, elections, barriers and latches of one namespace. Thread-safe. The locks of one client share a
 * lease, which is renewed once for all of them.
 *
 * <pre>{@code
 * LockClient locks = store.locks();
 * try (HeldLock lock = locks.lock("jobs/nightly").join()) {
 *     store.kv().txn(Op.txn().requireLock(lock.name(), lock.token()).then(Op.put("jobs/last", "…"))).join();
 * }
 * }</pre>
 */
public final class LockClient {
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final LeaseClient leaseClient;
    private final Calls calls;
    private final Places places;
    private final Map<Duration, SharedLease> leases = new ConcurrentHashMap<>();

    /** Made by {@link StoreClient#locks}. */
    @Internal
    public LockClient(StoreClient store) {
        this.leaseClient = store.leases();
        this.calls = store.calls();
        this.places = new Places(calls);
    }

    /** Waits for an exclusive lock, in the order of those who ask, for one day at most. */
    public CompletableFuture<HeldLock> lock(String name) {
        return lock(LockSpec.exclusive(name));
    }

    /**
     * Waits for a lock, in the order of those who ask. Fails with WAIT_TIMEOUT if it is not granted in time, with LOCK_LOST if
     * the lease is lost meanwhile. Whoever ends the future (by canceling it, by {@code orTimeout}) leaves the queue, and gives
     * the lock back if it was granted at that moment.
     */
    public CompletableFuture<HeldLock> lock(LockSpec spec) {
        return ask(spec);
    }

    private Awaited<HeldLock> ask(LockSpec spec) {
        // A named owner may ask again for a lock that it holds, and must then use the same lease.
        SharedLease shared = spec.owner() == null ? lease(spec.ttl()).withRoom() : lease(spec.ttl());
        String owner = owner(spec);
        Awaited<HeldLock> asked = new Awaited<>();
        var unused = shared.use().whenComplete((lease, failure) -> {
            if (failure != null || asked.isDone()) {
                shared.release();
                asked.fail(failure == null ? new CancellationException() : GrpcErrors.unwrap(failure));
            } else {
                Asking.start(places, shared, lease, spec.request(), owner, asked);
            }
        });
        return asked;
    }

    private SharedLease lease(Duration ttl) {
        return leases.computeIfAbsent(ttl, same -> new SharedLease(leaseClient, calls, same));
    }

    /**
     * Waits on this thread for a lock, does some work under it, and gives it back. If the thread is interrupted while it waits,
     * it leaves the queue. To wait with {@code lock(…).get(…)} instead leaves a call that goes on when the thread does not wait any
     * more.
     *
     * @return what the work returns
     * @throws StoreException with WAIT_TIMEOUT if the lock was not granted in time; with LOCK_LOST if it was lost before the work
     *     had ended, whatever became of the work
     */
    public <T> T holding(LockSpec spec, LockedWork<T> work) throws Exception {
        CompletableFuture<HeldLock> asked = lock(spec);
        HeldLock lock;
        try {
            lock = asked.get();
        } catch (ExecutionException e) {
            throw GrpcErrors.fromGrpc(e);
        } catch (InterruptedException e) {
            if (!asked.cancel(false)) {
                // It was granted in that moment.
                var unused = asked.thenCompose(HeldLock::unlock);
            }
            throw e;
        }
        try (lock) {
            return lock.during(() -> work.work(lock));
        }
    }

    /** The lock if it is free now. */
    public CompletableFuture<Optional<HeldLock>> tryLock(String name) {
        return tryLock(name, Duration.ZERO);
    }

    /** The lock if it is granted in this time. */
    public CompletableFuture<Optional<HeldLock>> tryLock(String name, Duration atMost) {
        return tryLock(LockSpec.exclusive(name).atMost(atMost));
    }

    /** The lock if it is granted in the time that the spec allows, which is one day if it does not say. */
    public CompletableFuture<Optional<HeldLock>> tryLock(LockSpec spec) {
        Awaited<HeldLock> asked = ask(spec);
        Awaited<Optional<HeldLock>> tried = new Awaited<>();
        tried.whenAbandoned(() -> asked.cancel(false));
        var unused = asked.whenComplete((held, failure) -> {
            if (failure == null) {
                if (!tried.settle(Optional.of(held))) {
                    var unusedToo = held.unlock();
                }
            } else if (GrpcErrors.fromGrpc(failure).code() == ErrorCode.WAIT_TIMEOUT) {
                tried.settle(Optional.empty());
            } else {
                tried.fail(GrpcErrors.fromGrpc(failure));
            }
        });
        return tried;
    }

    /**
     * Stands for election, and completes when elected: an exclusive lock whose value the others see. {@link HeldLock#proclaim}
     * changes the value, {@link HeldLock#unlock} resigns.
     */
    public CompletableFuture<HeldLock> campaign(String election, Bytes value) {
        return lock(LockSpec.exclusive(election).value(value));
    }

    /**
     * Leads whenever this process is elected, until the answer is closed: stands for election, does the work on a thread of its own
     * while it leads, and stands again when the work has returned or failed, when leadership was lost, and after outages.
     */
    public Leadership lead(String election, Bytes value, LeaderWork work) {
        return new Leading(calls, election, () -> campaign(election, value), work).start();
    }

    /**
     * Follows the holder of a lock, such as an elected leader: tells the present one, then each change. What changes faster
     * than it is told is told in its last state. The listener is called on a thread of the client's own, and may block; if it throws, that ends the
     * observation.
     */
    public Observation observe(String name, Consumer<Optional<Holder>> listener) {
        return new LockObserver(calls, name, listener).start();
    }

    /** Whether a token holds a lock now: for resources that are asked to accept one. */
    public CompletableFuture<Boolean> verify(String name, long token) {
        return calls.repeatable(
                        LocksGrpc.getVerifyMethod(),
                        VerifyLockRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setName(name)
                                .setToken(token)
                                .build(),
                        VerifyLockResponse::getHeader)
                .thenApply(VerifyLockResponse::getHeld);
    }

    /** Who holds a lock and who waits for it. */
    public CompletableFuture<LockState> describe(String name) {
        return calls.repeatable(
                        LocksGrpc.getDescribeLockMethod(),
                        DescribeLockRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setName(name)
                                .setRead(calls.freshness())
                                .build(),
                        DescribeLockResponse::getHeader)
                .thenApply(LockState::of);
    }

    /** One party of a double barrier of this many, 1 to 1,000. */
    public Barrier barrier(String name, int parties) {
        return new Barrier(places, lease(LockSpec.exclusive(name).ttl()), name, newOwner(), parties);
    }

    /** The latch of a name. */
    public Latch latch(String name) {
        return new Latch(calls, name);
    }

    private static String owner(LockSpec spec) {
        String owner = spec.owner();
        return owner == null ? newOwner() : owner;
    }

    private static String newOwner() {
        return Self.NAME + ":" + NUMBERS.incrementAndGet();
    }

    /** Names this process to others; made when first needed, for it may ask the system's resolver. */
    private static final class Self {
        private static final String NAME =
                host() + ":" + ProcessHandle.current().pid();

        private static String host() {
            String host;
            try {
                host = InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                host = "unknown";
            }
            String plain = host.replaceAll("[^A-Za-z0-9._-]", "-");
            return plain.length() > 64 ? plain.substring(0, 64) : plain;
        }
    }
}
