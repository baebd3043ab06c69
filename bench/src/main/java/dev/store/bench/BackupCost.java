package dev.store.bench;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.BlockOrder;
import dev.store.bench.compare.MedianRange;
import dev.store.bench.load.Connections;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import dev.store.bench.stats.ThreadProfile;
import dev.store.harness.Await;
import dev.store.harness.NodeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;

/**
 * Compares the puts of clusters without and with a continuous backup. It reports means, because the median would hide work that falls into
 * only a few blocks.
 */
final class BackupCost {
    /** The backup's interval. Each block has one of warm-up and two of measurement, so it pays for the uploads of as many writes as it counts. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int CLIENTS = 64;
    private static final Duration IDLE_PERIOD = Duration.ofMillis(500);
    private static final long IDLE_CPU_MICROS = 150_000;

    private final List<Measurement> without = new ArrayList<>();
    private final List<Measurement> with = new ArrayList<>();
    private final int blocks;
    private final Duration warmUp;

    BackupCost(int blocks, Duration warmUp) {
        this.blocks = blocks;
        this.warmUp = warmUp;
    }

    private record Side(String name, LocalCluster cluster, List<Measurement> results) {}

    /** Measures a pair of new clusters, and prints the results of this round. Rounds are numbered from 1. */
    void measure(int round, LocalCluster withoutBackup, LocalCluster withBackup) {
        List<Side> sides = BlockOrder.of(
                List.of(new Side("without", withoutBackup, without), new Side("with", withBackup, with)), round);
        for (Side side : sides) {
            awaitIdle(sides);
            double rate = puts(side.cluster, Duration.ZERO, warmUp).perSecond();
            System.out.printf(Locale.ROOT, "round %d, cold, %s backup: %.0f puts/s%n", round, side.name, rate);
        }
        int first = with.size();
        List<Runnable> profiles = sides.stream().map(BackupCost::startProfile).toList();
        for (int block = 1; block <= blocks; block++) {
            for (Side side : BlockOrder.of(sides, block)) {
                awaitIdle(sides);
                side.results.add(puts(side.cluster, INTERVAL, INTERVAL.multipliedBy(2)));
            }
        }
        profiles.forEach(Runnable::run);
        System.out.println(table("round " + round, first));
    }

    /** Compaction and compilation outlast a block, and would slow the other cluster's. */
    private static void awaitIdle(List<Side> sides) {
        List<Long> pids =
                sides.stream().flatMap(side -> side.cluster.pids().stream()).toList();
        AtomicLong previous = new AtomicLong();
        Await.until(Duration.ofMinutes(2), IDLE_PERIOD, "idle clusters", () -> {
            long micros = ProcessStats.of(pids).cpuMicros();
            return micros - previous.getAndSet(micros) < IDLE_CPU_MICROS;
        });
    }

    /** Returns an action that prints what the threads of a cluster have used for each put since this call. */
    private static Runnable startProfile(Side side) {
        long revision = revision(side.cluster);
        ThreadProfile start = ThreadProfile.of(side.cluster.pids());
        return () -> System.out.printf(
                "per put, %s backup:%n%s%n",
                side.name, ThreadProfile.of(side.cluster.pids()).since(start).table(revision(side.cluster) - revision));
    }

    static long revision(LocalCluster cluster) {
        try (NodeClient client = new NodeClient(cluster.endpoints().get(cluster.leader()))) {
            return client.awaitStatus().getHeader().getRevision();
        }
    }

    /** Returns the results of all rounds. */
    String total() {
        return table("all rounds", 0);
    }

    private String table(String title, int first) {
        return MarkdownTable.of(List.of(
                List.of(title + ", warm", "without backup", "with backup", "factor"),
                row("puts/s", first, Measurement::perSecond),
                row("CPU of all nodes per put, µs", first, Measurement::serverMicrosPerOp)));
    }

    private List<String> row(String name, int first, ToDoubleFunction<Measurement> metric) {
        double base = without.stream().skip(first).mapToDouble(metric).average().orElseThrow();
        double changed = with.stream().skip(first).mapToDouble(metric).average().orElseThrow();
        return List.of(
                name,
                MedianRange.shorten(base),
                MedianRange.shorten(changed),
                String.format(Locale.ROOT, "%.3f", changed / base));
    }

    private static Measurement puts(LocalCluster cluster, Duration warmUp, Duration length) {
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), System.err);
        try (Connections connections =
                        new Connections(List.of(cluster.endpoints().get(cluster.leader())), 8, 2);
                Workload load =
                        Workloads.named("put", connections, LoadSettings.standard(10_000, 256, 0), CLIENTS, driver)) {
            return driver.run(load, new LoadPlan(CLIENTS, 0, warmUp, length, Duration.ZERO))
                    .get(0);
        }
    }
}
