package dev.store.server.kernel.records;

import dev.store.api.error.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The retry loop of optimistic concurrency control. An attempt reads records and commits a transaction that is conditional
 * on them. If another writer changed them in between, the attempt reports a conflict and the next one starts.
 */
public final class OptimisticRetry {
    private OptimisticRetry() {}

    /**
     * Runs attempts until one has a result or fails.
     *
     * @param attempt gets its number, starting at 1, and completes with the result, or with empty after a conflict
     * @param exhausted the error if the last attempt also has a conflict
     */
    public static <T> CompletableFuture<T> run(
            int maxAttempts, IntFunction<CompletableFuture<Optional<T>>> attempt, Supplier<StoreException> exhausted) {
        return run(1, maxAttempts, attempt, exhausted);
    }

    private static <T> CompletableFuture<T> run(
            int number,
            int maxAttempts,
            IntFunction<CompletableFuture<Optional<T>>> attempt,
            Supplier<StoreException> exhausted) {
        return attempt.apply(number).thenCompose(result -> {
            if (result.isPresent()) {
                return CompletableFuture.completedFuture(result.get());
            }
            return number < maxAttempts
                    ? run(number + 1, maxAttempts, attempt, exhausted)
                    : CompletableFuture.failedFuture(exhausted.get());
        });
    }
}
