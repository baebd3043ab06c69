package dev.store.server.core.metrics;

import dev.store.server.core.grpc.CallFigures;
import io.grpc.Status;

/** Exports the per-method call metrics of all interfaces. */
final class CallsByMethod implements Measured {
    private final CallFigures calls;

    CallsByMethod(CallFigures calls) {
        this.calls = calls;
    }

    @Override
    public void measure(Figures figures) {
        double[] ranges = CallFigures.OfMethod.ranges();
        for (CallFigures.OfMethod each : calls.all()) {
            for (Status.Code code : Status.Code.values()) {
                long count = each.ended(code);
                if (count > 0) {
                    figures.counter(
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
                figures.histogram(
                        "store_call_seconds",
                        "Duration of unary calls.",
                        ranges,
                        each.lasted(),
                        each.seconds(),
                        "service",
                        each.service(),
                        "method",
                        each.method());
            }
        }
    }
}
