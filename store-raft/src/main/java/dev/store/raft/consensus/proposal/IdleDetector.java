package dev.store.raft.consensus.proposal;

/**
 * Detects that no entry has followed the last one for a while. The followers must then be notified of its commit
 * separately, because normally the next entry carries the commit index.
 *
 * <p>Not thread-safe: the proposer's lock guards it.
 */
final class IdleDetector {
    /** Under load the next entry comes within this time, so no separate notification is needed. */
    static final long PATIENCE_NANOS = 2_000_000;

    private boolean told = true;
    private boolean underWay;
    private long expectedEnd;
    private long ended;
    private long took;

    /** An entry was submitted to the log. */
    void began(long now) {
        told = false;
        underWay = true;
        expectedEnd = now + took;
    }

    /** An entry has completed after {@code tookNanos} in flight. */
    void ended(long now, long tookNanos) {
        told = false;
        underWay = false;
        ended = now;
        took = tookNanos;
    }

    /** The followers were notified. */
    void told() {
        told = true;
    }

    /** Whether a notification is still pending. */
    boolean hasNews() {
        return !told;
    }

    /** The nanoseconds until the notification or the next check is due; 0 or less if the notification is due now. */
    long remaining(long now) {
        if (underWay) {
            // An entry that takes longer than the previous one is polled.
            return Math.max(PATIENCE_NANOS, expectedEnd + PATIENCE_NANOS - now);
        }
        return ended + PATIENCE_NANOS - now;
    }
}
