package dev.store.bench;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.ConsulCluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.BlockOrder;
import dev.store.bench.consul.BlockingQueryBenchmark;
import dev.store.bench.consul.LabeledResult;
import dev.store.bench.consul.ResolveBenchmark;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.stats.MarkdownTable;
import dev.store.harness.ExternalCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench consul}: benchmarks Store and Consul over Consul's HTTP API. */
@Command(
        name = "consul",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures the resolution of a service with ten instances, and blocking queries, over Consul's"
                + " HTTP API. Alternates between three Store nodes and, if Consul is installed, three Consul servers.")
final class ConsulCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final String STORE = "Store";
    private static final String CONSUL = "Consul";

    @Option(names = "--consul", description = "Path of the Consul binary. By default, it is looked up on the PATH.")
    private @Nullable Path consul;

    @Option(names = "--clients", description = "Number of connections that resolve the service, spread over the nodes.")
    private int clients = 64;

    @Option(names = "--waiting", description = "Number of blocking queries, all sent to the leader.")
    private int waiting = 5_000;

    @Option(names = "--blocks", description = "Number of repetitions. The order of the systems alternates.")
    private int blocks = 2;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 6;

    @Option(names = "--fresh-warmup", description = "Seconds of warm-up before the first interval on a fresh cluster.")
    private int freshWarmUp = 20;

    @Option(names = "--warmup", description = "Seconds of warm-up before each later interval.")
    private int warmUp = 5;

    /** The result of each block, by metric and system. */
    private final Map<String, Map<String, List<Double>>> found = new LinkedHashMap<>();

    @Override
    public Integer call() {
        Path program =
                consul == null ? ExternalCommand.find("consul").findFirst().orElse(null) : consul;
        List<String> systems = program == null ? List.of(STORE) : List.of(STORE, CONSUL);
        if (program == null) {
            System.err.println("bench: consul is not on the PATH; measuring only Store");
        }
        for (int block = 1; block <= blocks; block++) {
            for (String system : BlockOrder.of(systems, block)) {
                System.err.println("bench: block " + block + ", " + system);
                try (Cluster cluster = program == null || system.equals(STORE)
                        ? LocalCluster.start(Checkout.find(), NODES, "")
                        : ConsulCluster.start(program, NODES)) {
                    measure(system, cluster);
                }
            }
        }
        System.out.print(MarkdownTable.of(rows(systems)));
        return 0;
    }

    private void measure(String system, Cluster cluster) {
        List<LabeledResult> results = new ArrayList<>();
        results.addAll(new ResolveBenchmark(cluster, System.err).measure(plan(freshWarmUp), plan(warmUp)));
        results.addAll(new BlockingQueryBenchmark(cluster, Duration.ofSeconds(seconds)).measure(waiting));
        cluster.checkAlive();
        for (LabeledResult each : results) {
            found.computeIfAbsent(each.label(), what -> new LinkedHashMap<>())
                    .computeIfAbsent(system, name -> new ArrayList<>())
                    .add(each.value());
        }
    }

    private LoadPlan plan(int before) {
        return new LoadPlan(clients, 0, Duration.ofSeconds(before), Duration.ofSeconds(seconds), Duration.ZERO);
    }

    private List<List<String>> rows(List<String> systems) {
        List<List<String>> rows = new ArrayList<>();
        List<String> head = new ArrayList<>(List.of("Consul's API, result of each block"));
        head.addAll(systems);
        rows.add(head);
        found.forEach((what, bySystem) -> {
            List<String> row = new ArrayList<>(List.of(what));
            systems.forEach(system -> row.add(format(bySystem.getOrDefault(system, List.of()))));
            rows.add(row);
        });
        return rows;
    }

    private static String format(List<Double> values) {
        return String.join(
                "; ",
                values.stream()
                        .map(value -> String.format(Locale.ROOT, Math.abs(value) < 100 ? "%.1f" : "%,.0f", value))
                        .toList());
    }
}
