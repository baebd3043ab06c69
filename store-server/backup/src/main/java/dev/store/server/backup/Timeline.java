package dev.store.server.backup;

import dev.store.raft.v1.BackupLedger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Tells the times in a backup that can be believed from those of a wrong clock. Times must rise with the log, so the largest set of
 * marks that agree on an order is trusted. A short clock error is outvoted, whichever direction it had.
 *
 * @param trusted in log order; their times never decrease
 * @param rejected in log order
 */
record Timeline(List<Mark> trusted, List<Mark> rejected) {

    /** By how much two right clocks can seem to differ, including the time to commit a write. */
    static final long SKEW_MS = 10_000;

    /** Twice the longest {@code backup.interval}. A larger step is an outage or a jump of the clock. */
    private static final long STEP_MS = 120_000;

    /** @param marks in log order */
    static Timeline of(List<Mark> marks, BackupLedger ledger, long nowMs) {
        long ceilingMs = ceilingMs(marks, nowMs);
        // The floor can itself be from a clock that was ahead.
        long floorMs = ledger.getFloorMs() <= ceilingMs ? ledger.getFloorMs() : 0;
        List<Mark> trusted = longestRise(marks.stream()
                .filter(mark -> mark.timeMs() <= ceilingMs
                        && (mark.timeMs() >= floorMs || mark.index() < ledger.getFloorIndex()))
                .toList());
        return new Timeline(
                trusted, marks.stream().filter(mark -> !contains(trusted, mark)).toList());
    }

    /** The latest time before the first jump into the future. A clock that is always ahead makes no jump. */
    private static long ceilingMs(List<Mark> marks, long nowMs) {
        long[] times = marks.stream().mapToLong(Mark::timeMs).sorted().toArray();
        for (int i = 0; i < times.length; i++) {
            if (i == times.length - 1 || times[i + 1] > Math.max(nowMs + SKEW_MS, times[i] + STEP_MS)) {
                return times[i];
            }
        }
        return 0;
    }

    /** The longest subsequence whose times never decrease. */
    private static List<Mark> longestRise(List<Mark> marks) {
        // ends[n] is the position of the earliest time at which a subsequence of n + 1 marks can end.
        int[] ends = new int[marks.size()];
        int[] previous = new int[marks.size()];
        int length = 0;
        for (int i = 0; i < marks.size(); i++) {
            int low = 0;
            int high = length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (marks.get(ends[middle]).timeMs() <= marks.get(i).timeMs()) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            previous[i] = low == 0 ? -1 : ends[low - 1];
            ends[low] = i;
            length = Math.max(length, low + 1);
        }
        List<Mark> rise = new ArrayList<>(length);
        for (int i = length == 0 ? -1 : ends[length - 1]; i >= 0; i = previous[i]) {
            rise.add(marks.get(i));
        }
        Collections.reverse(rise);
        return rise;
    }

    boolean trusts(Mark mark) {
        return contains(trusted, mark);
    }

    private static boolean contains(List<Mark> marks, Mark mark) {
        return Collections.binarySearch(marks, mark, Mark.LOG_ORDER) >= 0;
    }

    /** A mark at which a clock that is not trusted passed a time too, as after it was set back. */
    Optional<Mark> secondOccurrence(long timeMs) {
        for (int i = 1; i < rejected.size(); i++) {
            long fromMs = rejected.get(i - 1).timeMs();
            long toMs = rejected.get(i).timeMs();
            if (fromMs <= timeMs && timeMs < toMs && toMs - fromMs <= STEP_MS) {
                return Optional.of(rejected.get(i - 1));
            }
        }
        return Optional.empty();
    }

    /**
     * The last mark after which the backup has run for some time. A long step counts as one interval, so no clock can make a mark much
     * older than it is.
     */
    Optional<Mark> lastOlderThan(Duration age, Duration interval) {
        long leftMs = age.toMillis();
        long longestMs = interval.multipliedBy(2).plusSeconds(2).toMillis();
        int at = trusted.size() - 1;
        for (; at > 0 && leftMs > 0; at--) {
            long stepMs = trusted.get(at).timeMs() - trusted.get(at - 1).timeMs();
            leftMs -= stepMs <= longestMs ? stepMs : interval.toMillis();
        }
        return at >= 0 && leftMs <= 0 ? Optional.of(trusted.get(at)) : Optional.empty();
    }
}
