package dev.store.bench.xds;

import dev.store.bench.load.Connections;
import dev.store.bench.stats.Latency;
import dev.store.bench.stats.LiveHeap;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.xds.EndpointRequest.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A fleet of simulated xDS proxies. Each subscribes to the same number of services, over its own connection to the same
 * member.
 */
public final class ProxyFleet implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int FIRST_PORT = 1_000;
    private static final int LAST_PORT = 60_000;

    private final EndpointWriter registrar;
    private final String member;
    private final long process;
    private final List<Proxy> proxies = new ArrayList<>();
    private final AtomicLong unrelatedResponses = new AtomicLong();
    private final AtomicLong unrelatedBytes = new AtomicLong();
    private volatile @Nullable ChangeTracker change;
    private @Nullable Connections connections;
    private int port = FIRST_PORT;

    /**
     * Creates a fleet that is not connected yet.
     *
     * @param member the member's host:port
     * @param process the member's process id
     * @param subscribers the number of proxies that subscribe to each service
     */
    public ProxyFleet(EndpointWriter registrar, String member, long process, int count, int subscribers) {
        this.registrar = registrar;
        this.member = member;
        this.process = process;
        int services = registrar.services();
        int each = Math.max(1, Math.min(services, (int) ((long) services * subscribers / count)));
        for (int i = 0; i < count; i++) {
            List<String> subscribed = new ArrayList<>();
            for (int k = 0; k < each; k++) {
                subscribed.add(EndpointWriter.service((int) (((long) i * each + k) % services)));
            }
            proxies.add(new Proxy("proxy-" + i, subscribed, this::onResponse));
        }
    }

    /** Connects all proxies, and returns a report of the time and memory that this took. */
    public String connect() throws InterruptedException {
        long before = LiveHeap.bytes(process);
        long start = System.nanoTime();
        connectAll();
        double seconds = (System.nanoTime() - start) / 1e9;
        long more = LiveHeap.bytes(process) - before;
        return String.format(
                Locale.ROOT,
                "%d proxies connected and received all endpoints in %.1f s: %.1f KiB of heap each; the"
                        + " member's RSS is %d MiB",
                proxies.size(),
                seconds,
                more / 1024.0 / proxies.size(),
                ProcessStats.of(List.of(process)).residentBytes() >> 20);
    }

    private void connectAll() throws InterruptedException {
        Connections opened = new Connections(List.of(member), proxies.size(), 1);
        connections = opened;
        for (int i = 0; i < proxies.size(); i++) {
            proxies.get(i).connect(opened.of(i));
        }
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!proxies.stream().allMatch(Proxy::isComplete)) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("not all proxies received their services within " + TIMEOUT);
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private void onResponse(Proxy proxy, Response response) {
        ChangeTracker now = change;
        if (now != null && !now.received(proxy)) {
            unrelatedResponses.incrementAndGet();
            unrelatedBytes.addAndGet(response.bytes());
        }
    }

    /** Changes one endpoint at a time, and returns a report of the delays until its subscribers receive it. */
    public String change(int changes) {
        Histogram times = new ConcurrentHistogram(3);
        unrelatedResponses.set(0);
        unrelatedBytes.set(0);
        ProcessStats before = ProcessStats.of(List.of(process));
        for (int i = 0; i < changes; i++) {
            int endpoint = i % registrar.services();
            String service = EndpointWriter.service(endpoint);
            int subscribers = (int) proxies.stream()
                    .filter(proxy -> proxy.subscribesTo(service))
                    .count();
            ChangeTracker next = new ChangeTracker(service, subscribers, times);
            change = next;
            var _ = registrar.register(service, endpoint, nextPort()).join();
            next.delivered().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }
        change = null;
        Latency latency = Latency.of(times);
        return String.format(
                Locale.ROOT,
                "%d endpoint changes, from the start of the write to each of %d subscribers: p50 %.1f"
                        + " ms, p99 %.1f ms, max %.1f ms; %.1f ms of the member's CPU time each; %d responses with"
                        + " %d bytes to other proxies",
                changes,
                latency.count() / changes,
                latency.p50() / 1e3,
                latency.p99() / 1e3,
                latency.max() / 1e3,
                ProcessStats.of(List.of(process)).since(before).cpuMicros() / 1e3 / changes,
                unrelatedResponses.get(),
                unrelatedBytes.get());
    }

    /** Returns a port that differs from each endpoint's current one, so that the registration is a change. */
    private int nextPort() {
        port = port == LAST_PORT ? FIRST_PORT : port + 1;
        return port;
    }

    /** Changes an endpoint that has no subscribers, and returns the member's CPU time per change in milliseconds. */
    public double changeUnsubscribed(int changes) {
        ProcessStats before = ProcessStats.of(List.of(process));
        for (int i = 0; i < changes; i++) {
            var _ = registrar.register("unfollowed", 0, nextPort()).join();
        }
        return ProcessStats.of(List.of(process)).since(before).cpuMicros() / 1e3 / changes;
    }

    /** Reconnects all proxies at once during sequential puts, and returns a report of the puts' latency. */
    public String reconnect() throws InterruptedException {
        Histogram quiet = new ConcurrentHistogram(3);
        Histogram busy = new ConcurrentHistogram(3);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
        while (System.nanoTime() < end) {
            quiet.recordValue(registrar.put());
        }
        close();
        long start = System.nanoTime();
        CompletableFuture<Double> back = CompletableFuture.supplyAsync(() -> {
            try {
                connectAll();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return (System.nanoTime() - start) / 1e9;
        });
        while (!back.isDone()) {
            busy.recordValue(registrar.put());
        }
        return String.format(
                Locale.ROOT,
                "all proxies reconnected at once and received all endpoints in %.1f s; put latency"
                        + " meanwhile: p50 %.1f ms, max %.1f ms (before: %.1f and %.1f ms)",
                back.join(),
                Latency.of(busy).p50() / 1e3,
                Latency.of(busy).max() / 1e3,
                Latency.of(quiet).p50() / 1e3,
                Latency.of(quiet).max() / 1e3);
    }

    /** Closes all connections. */
    @Override
    public void close() {
        proxies.forEach(Proxy::detach);
        Connections open = connections;
        connections = null;
        if (open != null) {
            open.close();
        }
    }
}
