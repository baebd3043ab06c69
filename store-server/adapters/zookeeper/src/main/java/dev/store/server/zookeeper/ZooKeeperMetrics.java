package dev.store.server.zookeeper;

import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.server.kernel.metrics.MetricsCollector;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of ZooKeeper clients. Thread-safe. */
final class ZooKeeperMetrics {
    private final Map<OpCode, LongAdder> requests = counters(OpCode.class);
    private final Map<ZnodeError, LongAdder> errors = counters(ZnodeError.class);

    private static <E extends Enum<E>> Map<E, LongAdder> counters(Class<E> type) {
        Map<E, LongAdder> counters = new EnumMap<>(type);
        EnumSet.allOf(type).forEach(key -> counters.put(key, new LongAdder()));
        return counters;
    }

    void count(OpCode op, ZnodeError error) {
        Objects.requireNonNull(requests.get(op)).increment();
        Objects.requireNonNull(errors.get(error)).increment();
    }

    long requests() {
        return requests.values().stream().mapToLong(LongAdder::sum).sum();
    }

    void measure(MetricsCollector metrics, ZnodeTree.Counts counts, int connections) {
        metrics.gauge("store_zookeeper_connections", "Open connections of ZooKeeper clients.", connections)
                .gauge("store_zookeeper_sessions", "ZooKeeper sessions in the cluster.", counts.sessions())
                .gauge("store_zookeeper_znodes", "Nodes in the ZooKeeper tree.", counts.nodes())
                .gauge(
                        "store_zookeeper_watches",
                        "Paths that ZooKeeper clients watch, per connection.",
                        counts.watches());
        requests.forEach((op, count) -> metrics.counter(
                "store_zookeeper_requests", "ZooKeeper requests, by operation.", count.sum(), "operation", op.title()));
        errors.forEach((error, count) -> metrics.counter(
                "store_zookeeper_responses", "ZooKeeper responses, by result.", count.sum(), "code", error.name()));
    }
}
