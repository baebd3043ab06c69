package dev.store.raft;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Repeats a task at the multiples of its period on the monotonic clock. Tasks whose periods are multiples of each other then fall due
 * together, and an idle node wakes up once for all of them. Runs that were missed, as during a pause, are skipped.
 */
public final class AlignedTimer {
    private final ScheduledExecutorService executor;
    private final long periodNanos;
    private final Runnable task;

    private AlignedTimer(ScheduledExecutorService executor, long periodNanos, Runnable task) {
        this.executor = executor;
        this.periodNanos = periodNanos;
        this.task = task;
    }

    /** Runs a task within one period from now, and then in each period until it throws or the executor shuts down. */
    public static void repeat(ScheduledExecutorService executor, Duration period, Runnable task) {
        if (period.isZero() || period.isNegative()) {
            throw new IllegalArgumentException("period: " + period + " (expected: > 0)");
        }
        new AlignedTimer(executor, period.toNanos(), task).scheduleNext();
    }

    static long nanosToNextRun(long now, long periodNanos) {
        return periodNanos - Math.floorMod(now, periodNanos);
    }

    private void scheduleNext() {
        try {
            var _ = executor.schedule(this::run, nanosToNextRun(System.nanoTime(), periodNanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The executor has shut down.
        }
    }

    private void run() {
        task.run();
        scheduleNext();
    }
}
