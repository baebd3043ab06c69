package dev.store.bench.load;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records latencies and errors, and splits them into measurement intervals while the load continues. */
public final class LatencyRecorder {
    private static final long MAX_NANOS = 120_000_000_000L;
    private static final int DIGITS = 3;

    private final Recorder operations = new Recorder(1, MAX_NANOS, DIGITS);
    private final Recorder events = new Recorder(1, MAX_NANOS, DIGITS);
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();

    void succeeded(long nanos) {
        operations.recordValue(clamp(nanos));
    }

    /** Counts a failed operation, watch or subscription. */
    public void failed(String code) {
        errors.computeIfAbsent(code, name -> new LongAdder()).increment();
    }

    /** Records the time from the start of a put to the arrival of its event. */
    public void event(long nanos) {
        events.recordValue(clamp(nanos));
    }

    /** Returns the values recorded since the previous call, and starts a new interval. */
    Interval nextInterval() {
        SortedMap<String, Long> failed = new TreeMap<>();
        errors.forEach((code, count) -> {
            long sum = count.sumThenReset();
            if (sum > 0) {
                failed.put(code, sum);
            }
        });
        return new Interval(operations.getIntervalHistogram(), events.getIntervalHistogram(), failed);
    }

    private static long clamp(long nanos) {
        return Math.max(1, Math.min(nanos, MAX_NANOS));
    }

    /**
     * The values recorded in one interval.
     *
     * @param operations the latencies of operations, in nanoseconds
     * @param events the delays of events, in nanoseconds
     * @param errors the number of failed operations by error code
     */
    record Interval(Histogram operations, Histogram events, SortedMap<String, Long> errors) {
        /** Returns whether no operation succeeded or failed in the interval. */
        boolean isEmpty() {
            return operations.getTotalCount() == 0 && errors.isEmpty();
        }
    }
}
