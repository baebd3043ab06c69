package dev.store.server.kernel.metrics;

/** A source of Prometheus metrics. */
@FunctionalInterface
public interface MetricsSource {
    /** Adds the current metrics. It runs off the event loops, so it may scan a lot of memory, but it must not block. */
    void measure(MetricsCollector metrics);
}
