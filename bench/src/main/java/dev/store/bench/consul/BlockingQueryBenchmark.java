package dev.store.bench.consul;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.load.HttpClients;
import dev.store.bench.load.HttpClients.Response;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures Consul blocking queries: clients wait at the leader for changes of services, each on its own connection. */
public final class BlockingQueryBenchmark {
    private static final int QUERIES_PER_SERVICE = 10;
    private static final int CHANGES = 50;
    private static final int THREADS = 1;

    /** After the queries arrive, a JVM spends ten seconds or more compiling the code that they ran. */
    private static final int SETTLE_SECONDS = 20;

    private final Cluster cluster;
    private final Duration length;
    private final AtomicInteger completed = new AtomicInteger();

    /** Creates a benchmark that measures idle CPU time over intervals of {@code length}. */
    public BlockingQueryBenchmark(Cluster cluster, Duration length) {
        this.cluster = cluster;
        this.length = length;
    }

    /** Starts the blocking queries, ten per service, and then changes some of the services. */
    public List<LabeledResult> measure(int queries) {
        List<String> leader = List.of(cluster.endpoints().get(cluster.leader()));
        List<LabeledResult> results = new ArrayList<>();
        try (HttpClients writer = new HttpClients(leader, 1, THREADS)) {
            Catalog catalog = new Catalog(writer);
            long[] indexes = new long[Math.max(1, queries / QUERIES_PER_SERVICE)];
            for (int i = 0; i < indexes.length; i++) {
                catalog.register(name(i), name(i));
                indexes[i] = catalog.index(name(i));
            }
            pause(SETTLE_SECONDS);
            double idle = cores();
            double before = residentMiB();
            // Connect only now, because the server closes connections that send no request.
            try (HttpClients waiters = new HttpClients(leader, queries, THREADS)) {
                List<List<CompletableFuture<?>>> waiting = begin(waiters, queries, indexes);
                pause(SETTLE_SECONDS);
                String label = String.format("%,d blocking queries", queries);
                results.add(new LabeledResult(label + ", % of a core", 100 * (cores() - idle)));
                results.add(new LabeledResult(label + ", resident MiB", residentMiB() - before));
                change(catalog, waiting, results);
            }
        }
        return results;
    }

    /** Starts the queries and returns them grouped by service. */
    private List<List<CompletableFuture<?>>> begin(HttpClients waiters, int queries, long[] indexes) {
        List<List<CompletableFuture<?>>> waiting = new ArrayList<>();
        for (int i = 0; i < indexes.length; i++) {
            waiting.add(new ArrayList<>());
        }
        for (int i = 0; i < queries; i++) {
            int service = i % indexes.length;
            String path = Catalog.path(name(service)) + "?wait=10m&index=" + indexes[service];
            waiting.get(service)
                    .add(waiters.send(i, "GET", path, "")
                            .thenAccept((Response response) -> completed.incrementAndGet()));
        }
        return waiting;
    }

    private void change(Catalog catalog, List<List<CompletableFuture<?>>> waiting, List<LabeledResult> results) {
        int early = completed.get();
        int concerned = 0;
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < Math.min(CHANGES, waiting.size()); i++) {
            long begun = System.nanoTime();
            catalog.register(name(i), name(i) + "-too");
            CompletableFuture.allOf(waiting.get(i).toArray(CompletableFuture<?>[]::new))
                    .join();
            millis.add((System.nanoTime() - begun) / 1e6);
            concerned += waiting.get(i).size();
        }
        pause(1);
        millis.sort(null);
        results.add(new LabeledResult("change until all its queries return, p50 ms", millis.get(millis.size() / 2)));
        results.add(new LabeledResult("the same, max ms", millis.get(millis.size() - 1)));
        results.add(new LabeledResult("spurious wake-ups", early + completed.get() - concerned));
    }

    private static String name(int service) {
        return "waited-" + service;
    }

    /** Returns the number of cores that all servers together use during one interval. */
    private double cores() {
        ProcessStats before = ProcessStats.of(cluster.pids());
        long begun = System.nanoTime();
        pause(length.toSeconds());
        return ProcessStats.of(cluster.pids()).since(before).cpuMicros() * 1e3 / (System.nanoTime() - begun);
    }

    private double residentMiB() {
        return cluster.pids().stream()
                        .mapToLong(pid -> ProcessStats.of(List.of(pid)).residentBytes())
                        .sum()
                / (double) (1 << 20);
    }

    private static void pause(long seconds) {
        try {
            TimeUnit.SECONDS.sleep(seconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during the blocking queries", e);
        }
    }
}
