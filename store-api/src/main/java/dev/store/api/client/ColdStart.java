package dev.store.api.client;

/**
 * Tracks the start-up phase of the process, until it first reaches a member. During this phase the JVM loads the
 * classes needed to connect, which on a busy machine takes longer than a call's timeout.
 */
final class ColdStart {
    static final ColdStart OF_PROCESS = new ColdStart();

    private static final long LONGEST_NANOS = 30_000_000_000L;

    private final long begunNanos = System.nanoTime();
    private volatile boolean over;

    boolean isActive() {
        return !over && System.nanoTime() - begunNanos < LONGEST_NANOS;
    }

    void end() {
        if (!over) {
            over = true;
        }
    }
}
