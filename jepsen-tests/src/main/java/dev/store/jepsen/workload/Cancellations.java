package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.LockState;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Cancels or times out client requests at random, and checks that the abandoned requests leave nothing behind. */
final class Cancellations {
    private Cancellations() {}

    /** Abandons one in {@code oneIn} requests, possibly just as its response arrives. */
    static <T> CompletableFuture<T> maybeAbandon(int oneIn, CompletableFuture<T> request, Random mine) {
        if (mine.nextInt(oneIn) > 0) {
            return request;
        }
        if (mine.nextBoolean()) {
            return request.orTimeout(1L + mine.nextInt(300), TimeUnit.MILLISECONDS);
        }
        Await.sleep(Duration.ofMillis(mine.nextInt(100)));
        request.cancel(true);
        return request;
    }

    /** Waits for a result. Returns empty if the request was cancelled or failed. */
    static <T> Optional<T> resultOf(CompletableFuture<T> request) {
        try {
            return Optional.of(request.join());
        } catch (CancellationException | CompletionException e) {
            return Optional.empty();
        }
    }

    /**
     * Waits until none of the locks has a holder or waiter. The clients' leases are kept alive meanwhile, so that their
     * expiry cannot hide a leaked lock.
     */
    static void awaitLocksFree(List<StoreClient> stores, List<String> locks, Duration ttl, Duration timeout) {
        List<HeldLock> kept = stores.stream()
                .map(store -> Await.value(
                        timeout,
                        "a lease",
                        () -> resultOf(store.locks()
                                .lock(LockSpec.shared("fickle/kept").ttl(ttl)))))
                .toList();
        for (String name : locks) {
            Await.until(
                    timeout,
                    "the release of " + name,
                    () -> resultOf(stores.get(0).locks().describe(name))
                            .filter(Cancellations::isFree)
                            .isPresent());
        }
        kept.forEach(HeldLock::close);
    }

    private static boolean isFree(LockState state) {
        return state.holders().isEmpty() && state.waiters().isEmpty();
    }
}
