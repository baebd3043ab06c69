package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.locks.Barrier;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Requests that applications may abandon at any moment by a cancellation or timeout: locks, permits, a barrier and
 * service registrations. Whatever faults occur, an abandoned request must leave nothing behind.
 */
final class AbandonedRequests {
    private static final String LOCK = "wish/lock";
    private static final String PERMITS = "wish/permits";
    private static final String SERVICE = "wish";
    private static final int PERMIT_COUNT = 3;
    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final Duration TTL = Duration.ofSeconds(5);

    private final AtomicLong numbers = new AtomicLong();

    /** Makes one random request, and either abandons it or releases what it acquired. */
    void turn(StoreClient store, Random mine) {
        switch (mine.nextInt(4)) {
            case 0 -> awaitOrAbandon(store.locks().lock(lock()), mine).ifPresent(HeldLock::close);
            case 1 ->
                awaitOrAbandon(store.locks().tryLock(permit()), mine)
                        .flatMap(permit -> permit)
                        .ifPresent(HeldLock::close);
            case 2 -> meet(store, mine);
            default ->
                awaitOrAbandon(store.services().register(instance()), mine).ifPresent(AbandonedRequests::deregister);
        }
    }

    private static LockSpec lock() {
        return LockSpec.exclusive(LOCK).ttl(LEASE).atMost(Duration.ofSeconds(2));
    }

    private static LockSpec permit() {
        return LockSpec.permit(PERMITS, PERMIT_COUNT).ttl(LEASE).atMost(Duration.ofSeconds(2));
    }

    private Registration instance() {
        return Registration.of(SERVICE, "h", "" + numbers.incrementAndGet())
                .address("127.0.0.1")
                .ttl(TTL)
                .deregisterAfter(TTL);
    }

    private static void deregister(RegisteredInstance instance) {
        // Even if the request fails during an outage, the instance's heartbeats stop.
        Optional<Boolean> _ = Cancellations.resultOf(instance.deregister());
    }

    /** Enters a barrier, and either leaves it after it opens or abandons the wait. */
    private static void meet(StoreClient store, Random mine) {
        Barrier barrier = store.locks().barrier("wish/barrier", 2);
        CompletableFuture<Void> entered = barrier.enter(Duration.ofSeconds(1));
        if (Cancellations.maybeAbandon(2, entered, mine)
                .handle((done, failure) -> failure == null)
                .join()) {
            Optional<Boolean> _ = Cancellations.resultOf(
                    barrier.leave().orTimeout(5, TimeUnit.SECONDS).thenApply(done -> true));
        }
    }

    private static <T> Optional<T> awaitOrAbandon(CompletableFuture<T> request, Random mine) {
        return Cancellations.resultOf(Cancellations.maybeAbandon(2, request, mine));
    }

    /** Waits until the lock and the semaphore have no holders or waiters. */
    void awaitReleased(List<StoreClient> stores, Duration timeout) {
        Cancellations.awaitLocksFree(stores, List.of(LOCK, PERMITS), LEASE, timeout);
    }
}
