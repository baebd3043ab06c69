package dev.store.server.nacos;

import dev.store.api.error.StoreException;
import dev.store.server.kernel.metrics.MetricsCollector;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the requests by their result. gRPC's own metrics cannot, because Nacos reports errors inside successful calls. Thread-safe. */
final class RequestCounts {
    private record Kind(String operation, String result) {}

    private final Map<Kind, LongAdder> counts = new ConcurrentHashMap<>();

    /** @param operation one of a fixed set, never a client's text */
    void add(String operation, @Nullable StoreException error) {
        counts.computeIfAbsent(
                        new Kind(operation, error == null ? "OK" : error.code().name()), _ -> new LongAdder())
                .increment();
    }

    void measure(MetricsCollector metrics) {
        counts.forEach((kind, count) -> metrics.counter(
                "store_nacos_requests",
                "Requests of Nacos clients, without health checks.",
                count.sum(),
                "operation",
                kind.operation(),
                "code",
                kind.result()));
    }
}
