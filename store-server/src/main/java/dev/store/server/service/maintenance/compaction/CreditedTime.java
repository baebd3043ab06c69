package dev.store.server.service.maintenance.compaction;

import java.util.concurrent.TimeUnit;

/**
 * A lower bound of the current time that does not depend on this member's wall clock: the timestamp of the newest
 * revision that another member stamped, plus the monotonic time since.
 *
 * <p>A clock without a battery may start years ahead, and trusting it would compact all history at once. Ignoring time
 * that no member observed only keeps some history longer.
 */
final class CreditedTime {
    private long creditedMs;
    private long atNanos;
    private boolean begun;

    /**
     * Looks once.
     *
     * @param newestMs stamp of the newest revision, in ms since 1970; 0 if there is none
     * @param ownStamps whether revisions are stamped by this member's clock at present
     * @param nanos monotonic time
     * @return ms since 1970
     */
    long look(long newestMs, boolean ownStamps, long nanos) {
        if (begun) {
            long passedMs = TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
            creditedMs += passedMs;
            // What is less than a millisecond counts next time.
            atNanos += TimeUnit.MILLISECONDS.toNanos(passedMs);
        } else {
            atNanos = nanos;
        }
        if (!begun || !ownStamps) {
            creditedMs = Math.max(creditedMs, newestMs);
        }
        begun = true;
        return creditedMs;
    }
}
