package dev.store.bench;

import dev.store.bench.cluster.LocalCluster;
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
import dev.store.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import org.openjdk.jmh.util.ListStatistics;

/**
 * Compares the puts of clusters without and with a continuous backup. The speed of a shared machine drifts by more than a backup costs, so
 * both clusters run at the same time. Each has one CPU, and so pays for its own background work. They swap CPUs every few seconds.
 */
final class BackupCost {
    private static final int CLIENTS = 64;
    private static final Duration SWAP_PERIOD = Duration.ofSeconds(3);
    private static final long IDLE_CPU_MICROS_PER_SECOND = 150_000;

    private final CpuPair cpus =
            new CpuPair(CpuPair.affinity(ProcessHandle.current().pid()));
    private final List<Pair> rounds = new ArrayList<>();
    private final LoadPlan plan;

    BackupCost(Duration warmUp, Duration measured) {
        plan = new LoadPlan(CLIENTS, 0, warmUp, measured, warmUp);
    }

    /** The results of one cluster. The leader's CPU time is for one put of the warm interval. */
    private record Result(Measurement cold, Measurement warm, double leaderMicros) {}

    private record Pair(Result without, Result with) {}

    /** Measures a pair of new clusters, and prints the results of this round. */
    void measure(LocalCluster withoutBackup, LocalCluster withBackup) {
        List<List<Long>> pids = List.of(withoutBackup.pids(), withBackup.pids());
        pids.forEach(BackupCost::awaitIdle);
        CompletableFuture<Result> without = startPuts(withoutBackup);
        CompletableFuture<Result> with = startPuts(withBackup);
        while (!without.isDone() || !with.isDone()) {
            cpus.swap(pids.get(0), pids.get(1));
            LockSupport.parkNanos(SWAP_PERIOD.toNanos());
        }
        Pair pair = new Pair(without.join(), with.join());
        rounds.add(pair);
        System.out.println(table("round " + rounds.size(), List.of(pair)));
    }

    /** A node is still busy for a while after it reports that it is ready. */
    private static void awaitIdle(List<Long> pids) {
        AtomicLong previous = new AtomicLong();
        Await.until(Duration.ofMinutes(2), Duration.ofSeconds(1), "an idle cluster", () -> {
            long micros = ProcessStats.of(pids).cpuMicros();
            return micros - previous.getAndSet(micros) < IDLE_CPU_MICROS_PER_SECOND;
        });
    }

    /** Returns the results of all rounds. */
    String total() {
        return table("all rounds", rounds);
    }

    private static String table(String title, List<Pair> pairs) {
        return MarkdownTable.of(List.of(
                List.of(title, "without backup", "with backup", "difference"),
                row("puts/s, cold", pairs, result -> result.cold.perSecond()),
                row("puts/s", pairs, result -> result.warm.perSecond()),
                row("CPU of the leader per put, µs", pairs, Result::leaderMicros),
                row("CPU of all nodes per put, µs", pairs, result -> result.warm.serverMicrosPerOp())));
    }

    private static List<String> row(String name, List<Pair> pairs, ToDoubleFunction<Result> metric) {
        double[] base = pairs.stream().map(Pair::without).mapToDouble(metric).toArray();
        double[] changed = pairs.stream().map(Pair::with).mapToDouble(metric).toArray();
        return List.of(name, mean(base), mean(changed), difference(base, changed));
    }

    private static String mean(double[] values) {
        return String.format(Locale.ROOT, "%.0f", new ListStatistics(values).getMean());
    }

    /** Returns the mean relative difference of paired values. With three pairs or more, it adds the 95 % confidence interval. */
    static String difference(double[] base, double[] changed) {
        ListStatistics percent = new ListStatistics();
        for (int i = 0; i < base.length; i++) {
            percent.addValue(100 * (changed[i] / base[i] - 1));
        }
        return base.length < 3
                ? String.format(Locale.ROOT, "%+.1f %%", percent.getMean())
                : String.format(Locale.ROOT, "%+.1f ± %.1f %%", percent.getMean(), percent.getMeanErrorAt(0.95));
    }

    private CompletableFuture<Result> startPuts(LocalCluster cluster) {
        return CompletableFuture.supplyAsync(() -> puts(cluster), task -> new Thread(task, "bench-puts").start());
    }

    private Result puts(LocalCluster cluster) {
        int leader = cluster.leader();
        List<Long> leaderPid = List.of(cluster.pids().get(leader));
        AtomicLong before = new AtomicLong();
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), System.err);
        try (Connections connections =
                        new Connections(List.of(cluster.endpoints().get(leader)), 8, 2);
                Workload load =
                        Workloads.named("put", connections, LoadSettings.standard(10_000, 256, 0), CLIENTS, driver)) {
            List<Measurement> phases = driver.run(
                    load, plan, () -> before.set(ProcessStats.of(leaderPid).cpuMicros()));
            long micros = ProcessStats.of(leaderPid).cpuMicros() - before.get();
            Measurement warm = phases.get(1);
            if (!warm.errors().isEmpty() || cluster.leader() != leader) {
                throw new IllegalStateException("the leader changed or puts failed: " + warm.errors());
            }
            return new Result(phases.get(0), warm, micros / (warm.perSecond() * warm.seconds()));
        }
    }
}
