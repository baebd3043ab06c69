package dev.store.api.locks;

import com.google.common.collect.MapMaker;
import dev.store.api.Internal;
import dev.store.api.client.Bytes;
import dev.store.api.client.Calls;
import dev.store.api.client.LeaseClient;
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
    private final QueueEntries queueEntries;
    private final Map<Duration, SharedLease> leases =
            new MapMaker().weakValues().makeMap();

    /** Use {@code StoreClient.locks()}. */
    @Internal
    public LockClient(LeaseClient leaseClient, Calls calls) {
        this.leaseClient = leaseClient;
        this.calls = calls;
        this.queueEntries = new QueueEntries(calls);
    }

    /** Acquires an exclusive lock. Waits in FIFO order, for one day at most. */
    public CompletableFuture<HeldLock> lock(String name) {
        return lock(LockSpec.exclusive(name));
    }

    /**
     * Acquires a lock, waiting in FIFO order. Fails with WAIT_TIMEOUT if it is not granted in time, and with LOCK_LOST
     * if the lease is lost during the wait. If you complete the future first, by cancelling it or with
     * {@code orTimeout}, the client leaves the queue, or releases the lock if it has just been granted.
     */
    public CompletableFuture<HeldLock> lock(LockSpec spec) {
        return acquire(spec);
    }

    private AbandonableFuture<HeldLock> acquire(LockSpec spec) {
        // A named owner may ask again for a lock that it holds, and must then use the same lease.
        SharedLease shared = spec.owner() == null ? lease(spec.ttl()).withRoom() : lease(spec.ttl());
        String owner = owner(spec);
        AbandonableFuture<HeldLock> acquisition = new AbandonableFuture<>();
        var _ = shared.use().whenComplete((lease, failure) -> {
            if (failure != null || acquisition.isDone()) {
                shared.release();
                acquisition.fail(failure == null ? new CancellationException() : GrpcErrors.unwrap(failure));
            } else {
                LockAcquisition.start(queueEntries, shared, lease, spec.request(), owner, acquisition);
            }
        });
        return acquisition;
    }

    private SharedLease lease(Duration ttl) {
        return leases.computeIfAbsent(ttl, _ -> new SharedLease(leaseClient, calls, ttl));
    }

    /**
     * Acquires a lock, runs a task on this thread, and releases the lock. If the thread is interrupted during the wait,
     * it leaves the queue. By contrast, {@code lock(…).get(…)} leaves the request queued when the thread stops waiting.
     *
     * @return the task's result
     * @throws StoreException with WAIT_TIMEOUT if the lock was not granted in time; with LOCK_LOST if it was lost
     *     before the task finished, even if the task succeeded
     */
    public <T> T holding(LockSpec spec, LockedWork<T> work) throws Exception {
        CompletableFuture<HeldLock> acquisition = lock(spec);
        HeldLock lock;
        try {
            lock = acquisition.get();
        } catch (ExecutionException e) {
            throw GrpcErrors.fromGrpc(e);
        } catch (InterruptedException e) {
            if (!acquisition.cancel(false)) {
                // The lock was granted at the same moment.
                var _ = acquisition.thenCompose(HeldLock::unlock);
            }
            throw e;
        }
        try (lock) {
            return lock.during(() -> work.work(lock));
        }
    }

    /** Acquires the lock if it is free now; otherwise returns empty. */
    public CompletableFuture<Optional<HeldLock>> tryLock(String name) {
        return tryLock(name, Duration.ZERO);
    }

    /** Acquires the lock if it is granted within this time; otherwise returns empty. */
    public CompletableFuture<Optional<HeldLock>> tryLock(String name, Duration atMost) {
        return tryLock(LockSpec.exclusive(name).atMost(atMost));
    }

    /** Acquires the lock if it is granted within the spec's wait time, one day by default; otherwise returns empty. */
    public CompletableFuture<Optional<HeldLock>> tryLock(LockSpec spec) {
        AbandonableFuture<HeldLock> acquisition = acquire(spec);
        AbandonableFuture<Optional<HeldLock>> tried = new AbandonableFuture<>();
        tried.whenAbandoned(() -> acquisition.cancel(false));
        var _ = acquisition.whenComplete((held, failure) -> {
            if (failure == null) {
                if (!tried.settle(Optional.of(held))) {
                    var _ = held.unlock();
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
     * Campaigns in a leader election, and completes when elected. An election is an exclusive lock whose value other
     * clients can see. {@link HeldLock#proclaim} changes the value, and {@link HeldLock#unlock} resigns.
     */
    public CompletableFuture<HeldLock> campaign(String election, Bytes value) {
        return lock(LockSpec.exclusive(election).value(value));
    }

    /**
     * Takes part in a leader election until the returned handle is closed. Whenever this process is elected, the task
     * runs on a dedicated thread. The client campaigns again after the task returns or fails, after leadership is lost,
     * and after outages. An exception of the task goes to the uncaught exception handler. So does an error that prevents the
     * campaign, such as an invalid name or a missing permission.
     */
    public Leadership lead(String election, Bytes value, LeaderWork work) {
        return new ElectionLoop(calls, election, () -> campaign(election, value), work).start();
    }

    /**
     * Observes the holder of a lock, such as an elected leader. The listener gets the current holder, then each change;
     * rapid changes are coalesced. It is called on a client thread and may block. If it throws, the observation is
     * closed.
     */
    public Observation observe(String name, Consumer<Optional<Holder>> listener) {
        return new LockObserver(calls, name, listener).start();
    }

    /**
     * Checks whether a fencing token currently holds a lock. External resources can call this before they accept a
     * token.
     */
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

    /** Returns the holders and waiters of a lock. */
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

    /** Returns one party of a double barrier with 1 to 1,000 parties. */
    public Barrier barrier(String name, int parties) {
        return new Barrier(queueEntries, lease(LockSpec.exclusive(name).ttl()), name, newOwner(), parties);
    }

    /** Returns a handle to the latch with this name. */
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

    /** The name of this process in generated owners. Computed lazily, because it may need a DNS lookup. */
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
