package dev.store.server.keys.maintenance;

import dev.store.api.v1.RequestSample;
import dev.store.server.kernel.grpc.CallMetrics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ring of this member's request rates and latencies over the last 15 minutes, so that a dashboard has charts as soon as
 * it opens. A timer adds the difference of the cumulative call counters; requests themselves do no extra work. Thread-safe.
 */
final class RequestHistory {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final int CAPACITY = 180;

    /**
     * The cumulative counters of a member.
     *
     * @param latency the number of calls in each bucket of {@link CallMetrics.MethodMetrics#bucketBounds}
     */
    record Totals(long calls, long errors, List<Long> latency) {}

    private final Deque<RequestSample> samples = new ArrayDeque<>();
    private @Nullable Totals previous;
    private long previousNanos;

    /** Adds the sample of the time since the previous call. */
    synchronized void record(Totals totals, long nowMs, long nowNanos) {
        Totals before = previous;
        long elapsedNanos = nowNanos - previousNanos;
        if (before != null && elapsedNanos < INTERVAL.toNanos() / 2) {
            // The first run of an aligned timer, or a run that catches up after a pause, is too short for a rate.
            return;
        }
        previous = totals;
        previousNanos = nowNanos;
        if (before == null) {
            return;
        }
        long[] latency = new long[totals.latency().size()];
        for (int i = 0; i < latency.length; i++) {
            latency[i] = totals.latency().get(i) - before.latency().get(i);
        }
        long atMs = slot(nowMs);
        samples.removeIf(later -> later.getAtMs() >= atMs);
        if (samples.size() == CAPACITY) {
            samples.removeFirst();
        }
        double seconds = elapsedNanos / 1e9;
        samples.addLast(RequestSample.newBuilder()
                .setAtMs(atMs)
                .setRequestsPerSecond(rounded((totals.calls() - before.calls()) / seconds))
                .setErrorsPerSecond(rounded((totals.errors() - before.errors()) / seconds))
                .setP50Ms(percentileMs(latency, 0.5))
                .setP99Ms(percentileMs(latency, 0.99))
                .build());
    }

    /** The latest samples, oldest first. */
    synchronized List<RequestSample> latest(int count) {
        return samples.stream().skip(Math.max(0, samples.size() - count)).toList();
    }

    /**
     * The time of the next sample. It is a multiple of the interval, so that the samples of all members line up. It directly
     * follows the previous one unless the clock says otherwise, so that timer jitter leaves no gaps.
     */
    private long slot(long nowMs) {
        long interval = INTERVAL.toMillis();
        long next = samples.isEmpty() ? 0 : samples.getLast().getAtMs() + interval;
        return Math.abs(nowMs - next) < interval ? next : (nowMs + interval / 2) / interval * interval;
    }

    /** Interpolates within a bucket, as Prometheus' {@code histogram_quantile} does. Returns 0 without calls. */
    private static double percentileMs(long[] counts, double quantile) {
        long total = 0;
        for (long count : counts) {
            total += count;
        }
        double[] bounds = CallMetrics.MethodMetrics.bucketBounds();
        double remaining = quantile * total;
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0 && remaining <= counts[i]) {
                double lower = i == 0 ? 0 : bounds[i - 1];
                double upper = Double.isInfinite(bounds[i]) ? lower : bounds[i];
                return rounded(1_000 * (lower + (upper - lower) * remaining / counts[i]));
            }
            remaining -= counts[i];
        }
        return 0;
    }

    private static double rounded(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
