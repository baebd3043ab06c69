package dev.store.cli.programs;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the command of {@code store exec} has started: it must become ready, and run for a minimum time.
 *
 * @param script the readiness check, or null
 */
record StartCheck(Duration minUptime, @Nullable String script, Duration timeout) {
    static final StartCheck NONE = new StartCheck(Duration.ZERO, null, Duration.ZERO);

    /** The text of the rejection if the values were withdrawn before the command was ready. It says nothing about them. */
    static final String WITHDRAWN = "the new values were withdrawn before the command was ready";

    private static final long PAUSE_MILLIS = 500;

    /** A check that hangs while the command starts must not use up the whole timeout. */
    private static final long ATTEMPT_MILLIS = 10_000;

    boolean isImmediate() {
        return minUptime.isZero() && script == null;
    }

    /** Waits for a child that was just created, and returns why it has failed to start. */
    Optional<Rejection> await(Child child, BooleanSupplier withdrawn) throws InterruptedException {
        long start = System.nanoTime();
        Process process = child.process();
        while (script != null) {
            Optional<String> failure = probe(script, child);
            if (failure.isEmpty()) {
                break;
            }
            if (process.waitFor(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                return exited(process, "before it was ready");
            }
            if (withdrawn.getAsBoolean()) {
                return Optional.of(new Rejection(WITHDRAWN, ""));
            }
            if (System.nanoTime() - start >= timeout.toNanos()) {
                return Optional.of(
                        new Rejection("the command was not ready within " + timeout.toMillis() + " ms", failure.get()));
            }
        }
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        return !isImmediate() && process.waitFor(minUptime.toMillis() - elapsed, TimeUnit.MILLISECONDS)
                ? exited(process, "within " + Math.max(elapsed, minUptime.toMillis()) + " ms")
                : Optional.empty();
    }

    private Optional<String> probe(String text, Child child) throws InterruptedException {
        Duration attempt = Duration.ofMillis(Math.min(ATTEMPT_MILLIS, timeout.toMillis()));
        try {
            new ShellCommand("readiness check", text, attempt).check(child.environment());
            return Optional.empty();
        } catch (Rejection | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<Rejection> exited(Process process, String when) {
        return Optional.of(new Rejection("the command exited with code " + process.exitValue() + " " + when, ""));
    }
}
