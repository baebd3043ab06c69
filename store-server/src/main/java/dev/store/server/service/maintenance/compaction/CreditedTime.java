package dev.store.server.service.maintenance.compaction;

import java.util.concurrent.TimeUnit;

/**
 * How late it is at least, whatever this member's wall clock says: as late as the newest revision that it did not stamp
 * itself, and the monotonic time since.
 *
 * <p>A clock without a battery may start years ahead. To believe it would forget all history at once; not to count the time
 * that nobody saw pass only keeps some history longer.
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
