package dev.store.bench.age;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.compare.MedianRange;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.ProcessStats;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Times the same requests and restarts on two clusters in alternation. They have the same live data, but the aged one also has a
 * history of unrelated changes.
 */
public final class AgeBenchmark {
    private final Cluster young;
    private final Cluster aged;
    private final long youngIndex;
    private final long agedIndex;
    private final Map<String, Times> rows = new LinkedHashMap<>();

    private record Times(List<Double> youngMillis, List<Double> agedMillis) {}

    /** Fills two new clusters. */
    public AgeBenchmark(Cluster young, Cluster aged, int changes) {
        this.young = young;
        this.aged = aged;
        this.youngIndex = Probes.prepare(young, 0);
        this.agedIndex = Probes.prepare(aged, changes);
    }

    /**
     * Returns a table of medians. The restarts come first, because the writes have warmed up only one of the clusters.
     *
     * @param warm how long each request is repeated
     */
    public String run(int restarts, Duration warm) {
        for (int i = 0; i < restarts; i++) {
            Times times = row("restart of all nodes after a kill");
            times.youngMillis.add(restart(young));
            times.agedMillis.add(restart(aged));
            probe(", cold", Duration.ZERO);
        }
        probe(", warm", warm);
        List<List<String>> table = new ArrayList<>(List.of(List.of("", "new (ms)", "aged (ms)", "factor")));
        rows.forEach((name, times) -> {
            double before = MedianRange.of(times.youngMillis).median();
            double after = MedianRange.of(times.agedMillis).median();
            table.add(List.of(
                    name,
                    MedianRange.shorten(before),
                    MedianRange.shorten(after),
                    String.format(Locale.ROOT, "%.2f", after / before)));
        });
        return MarkdownTable.of(table);
    }

    private Times row(String name) {
        return rows.computeIfAbsent(name, any -> new Times(new ArrayList<>(), new ArrayList<>()));
    }

    private static double restart(Cluster cluster) {
        IntStream.range(0, cluster.endpoints().size()).forEach(cluster::kill);
        cluster.stop();
        double millis = millis("restart", () -> {
            cluster.launch();
            cluster.awaitReady();
            try (Keys keys = new Keys(cluster.endpoints().get(cluster.leader()))) {
                return keys.put("restarted").join() > 0;
            }
        });
        awaitIdle(cluster);
        return millis;
    }

    /** Waits for the end of the nodes' warm-up, which would slow down the next measurement. */
    private static void awaitIdle(Cluster cluster) {
        Await.until(Duration.ofMinutes(5), "idle nodes", () -> {
            ProcessStats before = ProcessStats.of(cluster.pids());
            Await.sleep(Duration.ofSeconds(2));
            return ProcessStats.of(cluster.pids()).since(before).cpuMicros() < 200_000;
        });
    }

    private void probe(String suffix, Duration repeat) {
        try (Probes ofYoung = new Probes(young, youngIndex);
                Probes ofAged = new Probes(aged, agedIndex)) {
            ofYoung.byName().forEach((name, probe) -> {
                Times times = row(name + suffix);
                long start = System.nanoTime();
                do {
                    times.youngMillis.add(millis(name, probe));
                    times.agedMillis.add(
                            millis(name, Objects.requireNonNull(ofAged.byName().get(name))));
                } while (System.nanoTime() - start < repeat.toNanos());
            });
        }
    }

    private static double millis(String name, BooleanSupplier request) {
        long start = System.nanoTime();
        if (!request.getAsBoolean()) {
            throw new IllegalStateException(name + ": the response is wrong");
        }
        return (System.nanoTime() - start) / 1e6;
    }
}
