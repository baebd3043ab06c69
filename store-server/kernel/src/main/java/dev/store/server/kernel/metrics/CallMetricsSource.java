package dev.store.server.kernel.metrics;

import dev.store.server.kernel.grpc.CallMetrics;
import io.grpc.Status;

/** Exports the per-method call metrics of all interfaces. */
final class CallMetricsSource implements MetricsSource {
    private final CallMetrics calls;

    CallMetricsSource(CallMetrics calls) {
        this.calls = calls;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        double[] ranges = CallMetrics.MethodMetrics.bucketBounds();
        for (CallMetrics.MethodMetrics each : calls.all()) {
            for (Status.Code code : Status.Code.values()) {
                long count = each.completed(code);
                if (count > 0) {
                    metrics.counter(
                            "store_calls",
                            "Completed calls.",
                            count,
                            "service",
                            each.service(),
                            "method",
                            each.method(),
                            "code",
                            code.name());
                }
            }
            if (!each.isStream()) {
                metrics.histogram(
                        "store_call_seconds",
                        "Duration of unary calls.",
                        ranges,
                        each.latency(),
                        each.seconds(),
                        "service",
                        each.service(),
                        "method",
                        each.method());
            }
        }
    }
}
