package dev.store.bench.report;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.Connections;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.MeasurementTable;
import dev.store.bench.stats.ProcessStats;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the sections of {@code bench report}, and formats their results. */
public final class Report {
    private static final int NODES = 3;
    private static final int THREADS = 2;
    private static final Duration COLD = Duration.ofSeconds(10);
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final Duration REST = Duration.ofSeconds(10);

    private final Path home;
    private final String jvmOptions;
    private final Duration warmUp;
    private final Duration measured;
    private final long keys;
    private final PrintStream progress;
    private final List<Measurement> measurements = new ArrayList<>();
    private final List<IdleUsage> memory = new ArrayList<>();
    /** Whether the current cluster has not run a workload yet. */
    private boolean fresh;

    /**
     * Creates an empty report.
     *
     * @param jvmOptions replaces the nodes' heap and garbage collector flags; empty for the defaults
     * @param keys the number of keys in the memory section
     */
    public Report(Path home, String jvmOptions, Duration warmUp, Duration measured, long keys, PrintStream progress) {
        this.home = home;
        this.jvmOptions = jvmOptions;
        this.warmUp = warmUp;
        this.measured = measured;
        this.keys = keys;
        this.progress = progress;
    }

    /** Measures a section on a fresh cluster. */
    public void measure(Section section) {
        progress.printf("bench: %s: starting %d nodes%n", section.name().toLowerCase(Locale.ROOT), NODES);
        try (LocalCluster cluster = LocalCluster.start(home, NODES, jvmOptions)) {
            fresh = true;
            switch (section) {
                case THROUGHPUT ->
                    load(cluster, 100, 1_000, List.of("put", "get", "get-serializable"), settings(100_000, 0));
                case SINGLE -> load(cluster, 1, 1, List.of("put"), settings(100_000, 0));
                case FACES -> measureServices(cluster);
                case MEMORY -> memory(cluster);
            }
            cluster.checkAlive();
        }
    }

    /**
     * Measures services, locks and configuration. 50,000 instances with a heartbeat every 10 s are five requests of
     * 1,000 heartbeats per second.
     */
    private void measureServices(LocalCluster cluster) {
        LoadSettings settings = settings(100_000, 0);
        load(cluster, 8, 64, List.of("service-register", "get-serializable", "service-resolve"), settings);
        load(cluster, 1, 1, List.of("lock"), settings);
        load(cluster, 8, 100, List.of("lock", "lock-contended"), settings);
        load(cluster, new LoadShape(100, 10, 10), List.of("service-watch", "config"), settings);
        load(cluster, new LoadShape(3, 3, 5), List.of("service-heartbeat"), settings);
        measureIdle(cluster, "with 50,000 registered instances");
    }

    private void memory(LocalCluster cluster) {
        measureIdle(cluster, "after the start");
        load(cluster, 8, 64, List.of("put"), settings(keys, keys));
        measureIdle(cluster, "with " + keys + " keys, after puts by 64 clients");
    }

    private void measureIdle(LocalCluster cluster, String state) {
        pause(SETTLE);
        ProcessStats before = ProcessStats.of(cluster.pids());
        pause(REST);
        memory.add(new IdleUsage(state, ProcessStats.of(cluster.pids()).since(before), REST.toSeconds()));
    }

    /**
     * The clients that generate the load.
     *
     * @param rate the operations per second, or 0 for maximum throughput
     */
    private record LoadShape(int connections, int clients, int rate) {
        @Override
        public String toString() {
            return clients
                    + (clients == 1 ? " client / " : " clients / ")
                    + connections
                    + (connections == 1 ? " connection" : " connections")
                    + (rate == 0 ? "" : ", " + rate + " per second");
        }
    }

    private void load(
            LocalCluster cluster, int connections, int clients, List<String> workloads, LoadSettings settings) {
        load(cluster, new LoadShape(connections, clients, 0), workloads, settings);
    }

    private void load(LocalCluster cluster, LoadShape shape, List<String> workloads, LoadSettings settings) {
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), progress);
        try (Connections open = new Connections(cluster.endpoints(), shape.connections(), THREADS)) {
            for (String name : workloads) {
                boolean cold = fresh && settings.load() == 0 && warmUp.compareTo(COLD) >= 0;
                fresh = false;
                LoadPlan plan =
                        new LoadPlan(shape.clients(), shape.rate(), warmUp, measured, cold ? COLD : Duration.ZERO);
                try (Workload workload = Workloads.named(name, open, settings, shape.clients(), driver)) {
                    for (Measurement measurement : driver.run(workload, plan)) {
                        measurements.add(named(
                                measurement,
                                measurement.workload() + ", " + shape
                                        + (settings.load() > 0 ? ", " + settings.load() + " keys" : "")));
                    }
                }
            }
        }
    }

    private static Measurement named(Measurement of, String name) {
        return new Measurement(
                name,
                of.phase(),
                of.seconds(),
                of.latency(),
                of.events(),
                of.eventLatency(),
                of.server(),
                of.client(),
                of.diskBytes(),
                of.errors());
    }

    private static LoadSettings settings(long keySpace, long load) {
        return new LoadSettings(keySpace, false, 8, 256, load, 1_000, false, 2, false, 1_000, 10);
    }

    /** Returns the report as Markdown. */
    public String markdown(Map<String, Object> facts) {
        StringBuilder text = new StringBuilder();
        facts.forEach((name, value) -> text.append("- ")
                .append(name.replace('_', ' '))
                .append(": ")
                .append(value)
                .append('\n'));
        if (!measurements.isEmpty()) {
            text.append('\n').append(MeasurementTable.of(measurements));
        }
        if (!memory.isEmpty()) {
            text.append("\n| idle | RSS MiB, largest node | peak MiB | idle CPU, all nodes |\n|---|---|---|---|\n");
            for (IdleUsage usage : memory) {
                text.append(String.format(
                        Locale.ROOT,
                        "| %s | %d | %d | %.3f cores |%n",
                        usage.state(),
                        usage.node().residentBytes() >> 20,
                        usage.node().peakResidentBytes() >> 20,
                        usage.idleCores()));
            }
        }
        return text.toString();
    }

    /** Returns the report as a map for the JSON output. */
    public Map<String, Object> asMap(Map<String, Object> facts) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", facts);
        map.put("measurements", measurements.stream().map(Measurement::asMap).toList());
        map.put("memory", memory.stream().map(IdleUsage::asMap).toList());
        return map;
    }

    private static void pause(Duration length) {
        try {
            TimeUnit.NANOSECONDS.sleep(length.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while measuring the idle cluster", e);
        }
    }
}
