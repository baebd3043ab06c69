package dev.store.server.model;

import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A model-based test of one service: random client workloads, checked against the service's guarantees. Runs with
 * different seeds are independent.
 */
interface Model {
    /** Runs the workload for one seed. An {@link AssertionError} names the violated guarantee. */
    void play(ModelEnvironment environment, long seed) throws Exception;

    /** Fails unless a guarantee holds. */
    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
    static void expect(boolean kept, String otherwise, Object... values) {
        if (!kept) {
            throw new AssertionError(String.format(otherwise, values));
        }
    }

    static void pause(Random random, int atMostMs) {
        LockSupport.parkNanos(random.nextLong(atMostMs * 1_000_000L));
    }

    /** Abandons a wait at random, in one of several ways, possibly just as it completes. */
    static <T> CompletableFuture<T> maybeCancel(CompletableFuture<T> request, Random random) {
        switch (random.nextInt(4)) {
            case 0 -> {
                pause(random, 30);
                request.cancel(true);
            }
            case 1 -> {
                return request.orTimeout(1 + random.nextInt(30), TimeUnit.MILLISECONDS);
            }
            default -> {
                // Let it wait until its own timeout.
            }
        }
        return request;
    }

    /** Runs a task on a new thread. */
    static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, run -> new Thread(run, "model").start());
    }
}
