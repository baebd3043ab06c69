package dev.store.server.compat.xds;

import dev.store.server.core.metrics.Figures;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the NACKs of xDS clients by resource type. */
final class Refusals {
    private final Map<ResourceKind, AtomicLong> counts = new EnumMap<>(ResourceKind.class);

    Refusals() {
        for (ResourceKind kind : ResourceKind.values()) {
            counts.put(kind, new AtomicLong());
        }
    }

    void count(ResourceKind kind) {
        counts.getOrDefault(kind, new AtomicLong()).incrementAndGet();
    }

    void measure(Figures figures) {
        counts.forEach((kind, count) -> figures.counter(
                "store_xds_refusals",
                "Responses that xDS clients rejected (NACKs).",
                count.get(),
                "kind",
                kind.label()));
    }
}
