package dev.store.server.core.metrics;

import dev.store.server.core.grpc.CallFigures;
import io.grpc.Status;

/** The calls that came to the node, over whichever interface. */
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
                            "Calls that have ended.",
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
                        "How long calls with one answer took.",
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
