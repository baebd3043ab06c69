package dev.store.bench.compare;

import dev.store.bench.stats.Latency;
import dev.store.bench.stats.Measurement;
import dev.store.bench.workload.WorkloadType;
import dev.store.harness.HarnessException;
import java.util.EnumMap;
import java.util.Map;

/** Extracts the compared metrics from a {@link Measurement}. */
final class SampleMetrics {
    /** Above this error rate, an interval measures the error path instead of the workload. */
    private static final double MAX_ERROR_PERCENT = 10;

    private SampleMetrics() {}

    /** Returns the metrics of an interval, and throws if too many of its operations failed. */
    static Map<Metric, Double> of(WorkloadType workload, Measurement measured) {
        long succeeded = measured.latency().count();
        long failed =
                measured.errors().values().stream().mapToLong(Long::longValue).sum();
        double errors = succeeded + failed == 0 ? 100 : 100.0 * failed / (succeeded + failed);
        if (errors > MAX_ERROR_PERCENT) {
            throw new HarnessException(workload.label() + ": " + succeeded + " operations succeeded, and failed: "
                    + measured.errors() + " (expected: at most " + MAX_ERROR_PERCENT + " % fail)");
        }
        Latency latency = workload.countsEvents() ? measured.eventLatency() : measured.latency();
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        values.put(Metric.PER_SECOND, workload.countsEvents() ? measured.eventsPerSecond() : measured.perSecond());
        values.put(Metric.SERVER_CPU, measured.serverMicrosPerOp());
        values.put(Metric.CLIENT_CPU, measured.clientMicrosPerOp());
        values.put(Metric.P50, latency.p50() / 1e3);
        values.put(Metric.P99, latency.p99() / 1e3);
        values.put(Metric.P999, latency.p999() / 1e3);
        if (workload == WorkloadType.LOCK_CONTENDED) {
            values.put(Metric.HAND_OVER_P50, measured.eventLatency().p50() / 1e3);
            values.put(Metric.HAND_OVER_P99, measured.eventLatency().p99() / 1e3);
        }
        values.put(Metric.DISK, measured.diskBytesPerOp());
        values.put(Metric.RESIDENT, measured.server().residentBytes() / (double) (1 << 20));
        values.put(Metric.ERRORS, errors);
        return values;
    }
}
