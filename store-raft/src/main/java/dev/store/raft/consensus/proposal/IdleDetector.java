package dev.store.raft.consensus.proposal;

/**
 * Detects that no entry has followed the last one for a while. The followers must then be notified of its commit
 * separately, because normally the next entry carries the commit index.
 *
 * <p>Not thread-safe: the proposer's lock guards it.
 */
final class IdleDetector {
    /** Under load the next entry comes within this time, so no separate notification is needed. */
    static final long IDLE_NANOS = 2_000_000;

    private boolean notified = true;
    private boolean inFlight;
    private long expectedEnd;
    private long completed;
    private long took;

    /** An entry was submitted to the log. */
    void began(long now) {
        notified = false;
        inFlight = true;
        expectedEnd = now + took;
    }

    /** An entry has completed after {@code tookNanos} in flight. */
    void completed(long now, long tookNanos) {
        notified = false;
        inFlight = false;
        completed = now;
        took = tookNanos;
    }

    /** The followers were notified. */
    void notified() {
        notified = true;
    }

    /** Whether a notification is still pending. */
    boolean isNotificationPending() {
        return !notified;
    }

    /** The nanoseconds until the notification or the next check is due; 0 or less if the notification is due now. */
    long remaining(long now) {
        if (inFlight) {
            // An entry that takes longer than the previous one is polled.
            return Math.max(IDLE_NANOS, expectedEnd + IDLE_NANOS - now);
        }
        return completed + IDLE_NANOS - now;
    }
}
