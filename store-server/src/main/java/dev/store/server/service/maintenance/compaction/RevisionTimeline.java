package dev.store.server.service.maintenance.compaction;

import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Records which revision was current when, by this process's monotonic clock.
 *
 * <p>Revision timestamps never decrease. After a leader whose clock was a month ahead, all revisions of the next month
 * have the same timestamp and would never age. These observations are not affected by clock jumps.
 */
final class RevisionTimeline {
    /** The number of samples per retention period. The result lags by at most one sample interval. */
    private static final int SAMPLES = 64;

    private final long ageNanos;
    private final ArrayDeque<Sample> seen = new ArrayDeque<>();
    private long old;

    private record Sample(long revision, long atNanos) {}

    /**
     * @param age the retention period
     */
    RevisionTimeline(Duration age) {
        this.ageNanos = age.toNanos();
    }

    /**
     * Records the current revision.
     *
     * @return the newest revision known to have been current at least one retention period ago; 0 if there is none
     */
    long observe(long revision, long nowNanos) {
        if (seen.isEmpty() || nowNanos - seen.getLast().atNanos >= ageNanos / SAMPLES) {
            seen.addLast(new Sample(revision, nowNanos));
        }
        while (!seen.isEmpty() && nowNanos - seen.getFirst().atNanos >= ageNanos) {
            old = seen.removeFirst().revision;
        }
        return old;
    }
}
