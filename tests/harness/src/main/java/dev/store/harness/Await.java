package dev.store.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for a condition with a deadline. All polling in the test harness goes through this class. */
public final class Await {
    /**
     * The timeout for events that take seconds on an idle machine. It is generous because it costs nothing when the
     * test passes, and an overloaded machine must not look like a bug.
     */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /**
     * Polls until the probe returns a value.
     *
     * @param what the awaited event, for the error message
     * @param probe an exception from it means "not yet", except for a {@link HarnessException}, which aborts the wait
     * @throws HarnessException at the deadline, with the probe's last exception as its cause
     */
    public static <T> T value(Duration limit, String what, Supplier<Optional<T>> probe) {
        return value(limit, INTERVAL, what, probe);
    }

    private static <T> T value(Duration limit, Duration interval, String what, Supplier<Optional<T>> probe) {
        long deadline = System.nanoTime() + limit.toNanos();
        RuntimeException last = null;
        do {
            try {
                Optional<T> found = probe.get();
                if (found.isPresent()) {
                    return found.get();
                }
                last = null;
            } catch (HarnessException e) {
                throw e;
            } catch (RuntimeException e) {
                last = e;
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new HarnessException("interrupted while waiting for " + what, last);
            }
            LockSupport.parkNanos(interval.toNanos());
        } while (System.nanoTime() < deadline);
        throw new HarnessException(
                "waiting for " + what + " timed out after " + limit + (last == null ? "" : ": " + last), last);
    }

    /** Sleeps for a fixed time, such as the duration of a fault or the interval between requests. */
    public static void sleep(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(left);
        }
    }

    /** Polls until the probe returns true. */
    public static void until(Duration limit, String what, Supplier<Boolean> probe) {
        until(limit, INTERVAL, what, probe);
    }

    /** Polls at a longer interval, for a probe that is expensive. */
    public static void until(Duration limit, Duration interval, String what, Supplier<Boolean> probe) {
        value(limit, interval, what, () -> probe.get() ? Optional.of(true) : Optional.empty());
    }
}
