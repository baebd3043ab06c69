package dev.store.bench.compare;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.Measurement;
import dev.store.bench.workload.Job;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares two builds of Store in short, alternating runs, which detects smaller differences than separate benchmarks
 * can.
 */
public final class PairedComparison {
    private static final Duration RUN_LENGTH = Duration.ofSeconds(1);

    /** Lets the new connections of a run reach their steady rate. */
    private static final Duration RAMP_UP = Duration.ofMillis(300);

    private static final List<Map.Entry<String, ToDoubleFunction<Measurement>>> METRICS = List.of(
            Map.entry("operations/s", Measurement::perSecond),
            Map.entry("p50, ms", measured -> measured.latency().p50() / 1e3),
            Map.entry("CPU per operation, µs", Measurement::serverMicrosPerOp));

    private final List<String> workloads;
    private final int rounds;
    private final Duration warmUp;
    private final PrintStream progress;

    /** Checks the arguments; no cluster starts before {@link #run}. */
    public PairedComparison(List<String> workloads, int rounds, Duration warmUp, PrintStream progress) {
        if (rounds < 1 || warmUp.isNegative()) {
            throw new IllegalArgumentException("--rounds must be at least 1, --warmup at least 0");
        }
        workloads.forEach(workload -> Job.of(workload, 1, SystemUnderTest.NODES));
        this.workloads = List.copyOf(workloads);
        this.rounds = rounds;
        this.warmUp = warmUp;
        this.progress = progress;
    }

    /** Measures the servers of two checkouts, and returns a Markdown table. */
    public String run(Path baseHome, Path changedHome) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("workload", "base", "this checkout", "factor")));
        try (Trial base = start(baseHome);
                Trial changed = start(changedHome)) {
            for (String workload : workloads) {
                rows.addAll(measure(workload, List.of(base, changed)));
            }
        }
        return MarkdownTable.of(rows);
    }

    private Trial start(Path home) {
        LocalCluster.prepare(home);
        Summary.Options options =
                new Summary.Options(home, List.of(SystemUnderTest.STORE_ETCD), List.of(), 1, warmUp, RUN_LENGTH, false);
        return new Trial(options, SystemUnderTest.STORE_ETCD, Scenario.KEYS, progress);
    }

    private List<List<String>> measure(String workload, List<Trial> trials) {
        trials.forEach(trial -> trial.load(workload, warmUp));
        List<List<Measurement>> runs = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 1; round <= rounds; round++) {
            for (int build : BlockOrder.of(List.of(0, 1), round)) {
                runs.get(build).add(trials.get(build).load(workload, RAMP_UP));
            }
        }
        return METRICS.stream()
                .map(metric -> row(
                        workload + ": " + metric.getKey(),
                        runs.get(0).stream()
                                .map(metric.getValue()::applyAsDouble)
                                .toList(),
                        runs.get(1).stream()
                                .map(metric.getValue()::applyAsDouble)
                                .toList()))
                .toList();
    }

    /** Returns the medians of both builds, and the median and range of the factors within each round. */
    static List<String> row(String name, List<Double> base, List<Double> changed) {
        List<Double> factors = IntStream.range(0, base.size())
                .mapToObj(round -> changed.get(round) / base.get(round))
                .toList();
        return List.of(
                name,
                MedianRange.shorten(MedianRange.of(base).median()),
                MedianRange.shorten(MedianRange.of(changed).median()),
                MedianRange.of(factors).asFactor());
    }
}
