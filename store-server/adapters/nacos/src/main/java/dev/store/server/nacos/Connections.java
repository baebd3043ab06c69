package dev.store.server.nacos;

import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import dev.store.server.kernel.concurrent.SerialTask;
import dev.store.server.kernel.grpc.LocalChannel;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.subscription.SubscribedClients;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** This member's gRPC clients, by event loop. Thread-safe. */
final class Connections {
    static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /** With this delay, a client's health check is about to time out, and the client may move to another member. */
    static final long SLOW_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final long STALL_MEMORY_NANOS = Duration.ofSeconds(30).toNanos();
    private static final AttributeKey<Connection> CONNECTION = AttributeKey.valueOf("store-nacos");

    private final Shared shared;
    private final LocalChannel local;
    private final SubscribedClients callers;
    private final Map<EventLoop, Group> groups = new ConcurrentHashMap<>();
    private final LongAdder pushes = new LongAdder();
    private volatile boolean stopped;

    Connections(Shared shared, LocalChannel local, SubscribedClients callers) {
        this.shared = shared;
        this.local = local;
        this.callers = callers;
    }

    LocalChannel local() {
        return local;
    }

    /**
     * Returns the client of a TCP connection. Call it on the event loop.
     *
     * @param begins whether the client begins a setup, which it may do again after its stream has ended
     */
    Connection of(Channel channel, boolean begins) {
        Connection connection = channel.attr(CONNECTION).get();
        if (connection == null || (begins && connection.isClosed())) {
            connection = new Connection(shared, groups.computeIfAbsent(channel.eventLoop(), Group::new), channel);
            channel.attr(CONNECTION).set(connection);
        }
        return connection;
    }

    void requireServing() {
        if (stopped) {
            throw Backend.stopping();
        }
        shared.backend().requireServing();
    }

    void sweep() {
        shared.backend().observeReadiness();
        groups.values().forEach(group -> group.sweep.schedule());
    }

    void closeAll(StoreException cause) {
        groups.forEach((loop, group) ->
                loop.execute(() -> List.copyOf(group.open).forEach(connection -> connection.close(cause))));
    }

    void stop() {
        stopped = true;
    }

    void measure(MetricsCollector metrics) {
        shared.backend().requests().measure(metrics);
        metrics.gauge(
                        "store_nacos_connections",
                        "Open gRPC connections of Nacos clients.",
                        groups.values().stream()
                                .mapToLong(group -> group.open.size())
                                .sum())
                .counter("store_nacos_pushes", "Requests that this member has pushed to Nacos clients.", pushes.sum());
    }

    /** The connections of one event loop, which alone changes them. */
    final class Group {
        private final EventLoop loop;
        private final SerialTask sweep;
        private final Set<Connection> open = ConcurrentHashMap.newKeySet();
        private @Nullable AccessTable access;
        private long sweptNanos = System.nanoTime();
        private long stalledNanos = sweptNanos - STALL_MEMORY_NANOS;

        private Group(EventLoop loop) {
            this.loop = loop;
            this.sweep = new SerialTask(loop, this::sweep);
        }

        void add(Connection connection) {
            open.add(connection);
            callers.add(connection);
        }

        void remove(Connection connection) {
            open.remove(connection);
            callers.remove(connection);
        }

        void countPush() {
            pushes.increment();
        }

        /** Whether the member may have driven clients away: it is stopping, or this loop has stalled. */
        boolean isTroubled() {
            long now = System.nanoTime();
            return stopped || now - sweptNanos >= SLOW_NANOS || now - stalledNanos < STALL_MEMORY_NANOS;
        }

        @SuppressWarnings("ReferenceEquality") // Each change of access control makes a new table.
        private void sweep() {
            long now = System.nanoTime();
            if (now - sweptNanos >= SLOW_NANOS) {
                stalledNanos = now;
                // The silence was the member's own.
                open.forEach(Connection::heard);
            }
            sweptNanos = now;
            AccessTable before = access;
            access = shared.backend().authorizer().table();
            Renewals renewals = new Renewals();
            for (Connection connection : open) {
                connection.sweep(now, access != before, renewals);
            }
            renewals.send(loop);
        }
    }
}
