package dev.store.api.client;

/**
 * Remembers whether a client has recently retired a silent connection, and whether that has helped. Thread-safe.
 *
 * <p>If the retired connection responds before any other, no member hangs: the whole cluster is slow. New connections would add to
 * its load, so the client is more patient for a while.
 */
final class Hangs {
    private static final long MEMORY_NANOS = 30_000_000_000L;
    private static final long PATIENT_GRACE_NANOS = 5_000_000_000L;

    private volatile long retiredNanos = System.nanoTime() - MEMORY_NANOS;
    private volatile long mistakenNanos = retiredNanos;

    /** Whether no call has succeeded since the last retirement. */
    private volatile boolean undecided;

    void retired() {
        retiredNanos = System.nanoTime();
        undecided = true;
    }

    void succeeded() {
        if (undecided) {
            undecided = false;
        }
    }

    /** Records a response on a connection that was retired as silent. */
    void respondedLate() {
        if (undecided) {
            mistakenNanos = System.nanoTime();
        }
    }

    /** Whether a member probably hangs, so that a new connection may end up there too. */
    boolean isLikely() {
        return System.nanoTime() - retiredNanos < MEMORY_NANOS && !isPatient();
    }

    /** How long to wait for the response to a health check. */
    long graceNanos(long usualNanos) {
        return isPatient() ? Math.max(usualNanos, PATIENT_GRACE_NANOS) : usualNanos;
    }

    private boolean isPatient() {
        return System.nanoTime() - mistakenNanos < MEMORY_NANOS;
    }
}
