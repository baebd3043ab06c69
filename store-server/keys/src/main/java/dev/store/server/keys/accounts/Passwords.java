package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hashes and verifies passwords. This is deliberately slow, so it runs on at most two dedicated threads, which bounds
 * its use of memory and CPU.
 */
public final class Passwords {
    private static final int THREADS =
            Math.min(2, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

    /** The maximum number of queued password checks. A full queue drains within a few seconds. */
    private static final int QUEUE = 100;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE),
            new DefaultThreadFactory("store-password", true, Thread.MIN_PRIORITY));

    private final RecentPasswords recent = new RecentPasswords();

    /**
     * The checks that are queued or running. Without this deduplication, many clients that start at once would overflow
     * the queue with identical checks.
     */
    private final Map<Attempt, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    /** Includes the user, so that sharing a check does not reveal which users have no password hash. */
    record Attempt(String user, String stored, ByteString passwordDigest) {}

    Passwords() {
        threads.allowCoreThreadTimeOut(true);
    }

    /** Hashes a password into its stored form. */
    public CompletableFuture<String> hash(String password) {
        return submit(() -> PasswordHash.of(password).text());
    }

    /**
     * Verifies a password.
     *
     * @param stored the hash; empty if there is none, which takes equally long so that timing does not reveal which
     *     users exist
     */
    public CompletableFuture<Boolean> verify(String user, String password, String stored) {
        if (!stored.isEmpty() && recent.contains(stored, password)) {
            return CompletableFuture.completedFuture(true);
        }
        Attempt attempt = attempt(user, password, stored);
        CompletableFuture<Boolean> check = inFlight.computeIfAbsent(attempt, absent -> check(password, stored));
        return check.whenComplete((right, failure) -> inFlight.remove(attempt, check));
    }

    Attempt attempt(String user, String password, String stored) {
        return new Attempt(user, stored, ByteString.copyFrom(recent.hash(password)));
    }

    private CompletableFuture<Boolean> check(String password, String stored) {
        return submit(() -> {
            PasswordHash hash = stored.isEmpty() ? PasswordHash.dummy() : PasswordHash.parse(stored);
            boolean right = hash.matches(password);
            if (right) {
                recent.add(stored, password);
            }
            return right;
        });
    }

    private <T> CompletableFuture<T> submit(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, threads);
        } catch (RejectedExecutionException e) {
            throw new StoreException(
                    ErrorCode.OVERLOADED, "queued password checks: " + QUEUE + " (expected: fewer; try again)");
        }
    }
}
