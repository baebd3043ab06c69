package dev.store.server.discovery.view;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** The number of healthy instances of a service over time, as far as its records show it. Times are in ms since 1970. */
final class Timeline {
    private final Moments starts;
    private final Moments ends;

    /** @param healthySince when each of the instances that have not failed became healthy */
    Timeline(List<Failure> failures, LongStream healthySince) {
        starts = new Moments(LongStream.concat(failures.stream().mapToLong(Failure::startMs), healthySince));
        ends = new Moments(failures.stream().mapToLong(Failure::endMs));
    }

    /** The start of the oldest instance. There must be one. */
    long firstMs() {
        return starts.sorted[0];
    }

    int at(long ms) {
        return startedBy(ms) - endedBy(ms - 1);
    }

    int startedBy(long ms) {
        return starts.before(ms + 1);
    }

    int endedBy(long ms) {
        return ends.before(ms + 1);
    }

    /** The rounded mean over an interval, or the number at its end if it is empty. */
    int mean(long fromMs, long untilMs) {
        return fromMs >= untilMs
                ? at(untilMs)
                : (int) Math.round((double) (integral(untilMs) - integral(fromMs)) / (untilMs - fromMs));
    }

    private long integral(long ms) {
        return starts.elapsed(ms) - ends.elapsed(ms);
    }

    /** Sorted times with their prefix sums, so that each query is a binary search. */
    private static final class Moments {
        final long[] sorted;
        final long[] sums;

        Moments(LongStream times) {
            sorted = times.toArray();
            Arrays.sort(sorted);
            sums = new long[sorted.length + 1];
            for (int i = 0; i < sorted.length; i++) {
                sums[i + 1] = sums[i] + sorted[i];
            }
        }

        int before(long ms) {
            int low = 0;
            int high = sorted.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (sorted[middle] < ms) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        /** The sum of the times that have passed since the moments before this one. */
        long elapsed(long ms) {
            int count = before(ms);
            return count * ms - sums[count];
        }
    }
}
