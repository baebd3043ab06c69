package dev.store.server.service.discovery.view;

import java.util.Arrays;
import java.util.List;

/**
 * The most failed instances that were healthy at the same time.
 *
 * @param atMs the last time at which there were that many
 */
record Peak(int instances, long atMs) {
    /** Failures that are further apart than this have different causes. */
    private static final long SPREAD_MS = 300_000;

    static Peak of(List<Failure> failures) {
        long[] from = failures.stream().mapToLong(Peak::fromMs).toArray();
        long[] until = failures.stream().mapToLong(Failure::endMs).toArray();
        long firstEnd = Arrays.stream(until).min().orElse(0);
        if (Arrays.stream(from).allMatch(ms -> ms <= firstEnd)) {
            // The usual mass failure needs no sorting.
            return new Peak(from.length, firstEnd);
        }
        Arrays.sort(from);
        Arrays.sort(until);
        Peak peak = new Peak(0, 0);
        int begun = 0;
        for (int ended = 0; ended < until.length; ended++) {
            while (begun < from.length && from[begun] <= until[ended]) {
                begun++;
            }
            if (begun - ended >= peak.instances) {
                peak = new Peak(begun - ended, until[ended]);
            }
        }
        return peak;
    }

    private static long fromMs(Failure failure) {
        return Math.max(failure.startMs(), failure.endMs() - SPREAD_MS);
    }

    /** Whether the instance was healthy at the time of the peak. */
    boolean overlaps(Failure failure) {
        return failure.startMs() <= atMs && atMs <= failure.endMs();
    }

    /** Whether the instance started after the peak, or failed long after it. */
    boolean precedes(Failure failure) {
        return atMs < fromMs(failure);
    }
}
