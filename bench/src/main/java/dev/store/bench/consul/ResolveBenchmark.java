package dev.store.bench.consul;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.load.HttpClients;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.stats.Measurement;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Measures clients that repeatedly query the healthy instances of a service. */
public final class ResolveBenchmark {
    private static final String SERVICE = "resolved";
    private static final int INSTANCES = 10;
    private static final int THREADS = 2;

    private final Cluster cluster;
    private final PrintStream progress;

    /** Creates a benchmark that reports its progress to a stream. */
    public ResolveBenchmark(Cluster cluster, PrintStream progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /** Queries all servers, first with {@code stale} reads and then with the default consistency. */
    public List<LabeledResult> measure(LoadPlan first, LoadPlan second) {
        List<LabeledResult> results = new ArrayList<>();
        try (HttpClients clients = new HttpClients(cluster.endpoints(), first.clients(), THREADS)) {
            Catalog catalog = new Catalog(clients);
            for (int i = 0; i < INSTANCES; i++) {
                catalog.register(SERVICE, SERVICE + i);
            }
            String path = Catalog.path(SERVICE) + "?passing";
            measure(Workload.of("resolve, `stale`", clients.get(path + "&stale")), first, results);
            measure(Workload.of("resolve", clients.get(path)), second, results);
        }
        return results;
    }

    private void measure(Workload load, LoadPlan plan, List<LabeledResult> results) {
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), progress);
        Measurement found = driver.run(load, plan).get(0);
        results.add(new LabeledResult(load.name() + ", per second", found.perSecond()));
        results.add(new LabeledResult(load.name() + ", p99 ms", found.latency().p99() / 1e3));
        results.add(new LabeledResult(load.name() + ", CPU of all servers, µs", found.serverMicrosPerOp()));
        found.errors().forEach((code, count) -> results.add(new LabeledResult(load.name() + ", " + code, count)));
    }
}
