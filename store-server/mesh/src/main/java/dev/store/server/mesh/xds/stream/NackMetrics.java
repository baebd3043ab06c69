package dev.store.server.mesh.xds.stream;

import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.mesh.xds.resource.ResourceKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the NACKs of xDS clients by resource type. */
public final class NackMetrics {
    private final Map<ResourceKind, AtomicLong> counts = new EnumMap<>(ResourceKind.class);

    public NackMetrics() {
        for (ResourceKind kind : ResourceKind.values()) {
            counts.put(kind, new AtomicLong());
        }
    }

    void count(ResourceKind kind) {
        counts.getOrDefault(kind, new AtomicLong()).incrementAndGet();
    }

    public void measure(MetricsCollector metrics) {
        counts.forEach((kind, count) -> metrics.counter(
                "store_xds_refusals",
                "Responses that xDS clients rejected (NACKs).",
                count.get(),
                "kind",
                kind.label()));
    }
}
