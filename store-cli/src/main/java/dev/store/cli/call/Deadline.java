package dev.store.cli.call;

/** A deadline on the monotonic clock. */
final class Deadline {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long endNanos;

    /** Creates a deadline this many milliseconds from now. */
    Deadline(long millis) {
        endNanos = System.nanoTime() + millis * NANOS_PER_MILLI;
    }

    /** Returns the remaining milliseconds, rounded up; 0 or less once the deadline has passed. */
    long leftMillis() {
        return (endNanos - System.nanoTime() + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }
}
