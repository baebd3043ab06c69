package dev.store.bench;

import dev.store.bench.compare.Comparison;
import dev.store.bench.compare.ComparisonConfig;
import dev.store.bench.compare.SystemUnderTest;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Stage;
import dev.store.bench.workload.WorkloadType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench compare}: benchmarks Store and other systems in the same run. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Benchmarks several systems on fresh three-node clusters, one at a time, and writes the"
                + " results to compare.json, compare.html and compare.md.")
final class CompareCommand implements Callable<Integer> {
    private static final String EVERYTHING = "get,get-serializable,range@8,put,put@1000/100,put@1,put-sequential,"
            + "get-after-writes,get-serializable-after-writes,txn,watch@1000,watch@10000/100,watch-delay@1000,watch-create,"
            + "config-push@100,lock@8,lock-contended@8,register,keepalive,keepalive-stream,lease-grant,put-idle-watches@1,"
            + "put-idle-watches@100000,put-keys@10000,read-pages@1000000,put-keys@1000000,expiry@10000,recovery-polling,"
            + "recovery-blocking,startup@100000,memory@0,memory@10000,memory@100000,memory@1000000,memory-watched@1000,"
            + "memory-watched@10000";
    private static final String QUICK = "get,put,watch@100,lock@8,lock-contended@8,register";
    /** The sizes at which a scaling curve is measured. */
    private static final Map<WorkloadType.SizeUnit, List<String>> CURVES = Map.of(
            // Up to 8 clients have a connection each. Above that, up to 10 clients share one.
            WorkloadType.SizeUnit.CLIENTS,
            List.of("1/1", "2/2", "4/4", "8/8", "16/8", "64/8", "256/32", "1000/100"),
            WorkloadType.SizeUnit.WATCHERS,
            List.of("1", "10", "100", "1000"),
            WorkloadType.SizeUnit.KEYS,
            List.of("1000", "10000", "100000", "1000000"));

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "etcd,store-etcd",
            description = "etcd, store-etcd (Store over etcd's protocol), store (over its own API), zookeeper,"
                    + " store-zookeeper (Store over ZooKeeper's protocol). Factors are relative to the first.")
    private List<String> systems = List.of();

    @Option(
            names = "--workloads",
            split = ",",
            description = "Workloads as NAME, NAME@NUMBER or NAME@NUMBER/CONNECTIONS. NUMBER counts clients,"
                    + " watchers, leases or keys. Default: " + EVERYTHING)
    private List<String> workloads = List.of();

    @Option(
            names = "--curve",
            split = ",",
            description = "Workloads to measure also as a scaling curve: with 1 to 1000 clients or watchers, or with"
                    + " 1000 to a million keys.")
    private List<String> curves = List.of();

    @Option(names = "--blocks", description = "Number of repetitions. The order of the systems alternates.")
    private int blocks = 5;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 10;

    @Option(names = "--warmup", description = "Seconds of warm-up before each interval.")
    private int warmUp = 8;

    @Option(names = "--fresh-warmup", description = "Seconds of warm-up before the first interval on a fresh cluster.")
    private int freshWarmUp = 30;

    @Option(names = "--clients", description = "Number of clients, for workloads that do not specify it.")
    private int clients = 64;

    @Option(
            names = "--connections",
            description =
                    "Number of connections, for workloads that do not specify it. They are spread over the nodes.")
    private int connections = 8;

    @Option(names = "--key-space", description = "Number of distinct keys.")
    private long keySpace = 100_000;

    @Option(names = "--value-size", description = "Value size in bytes.")
    private int valueBytes = 256;

    @Option(
            names = "--quick",
            description =
                    "A short trial run: two blocks, short intervals and few workloads. The other options still apply.")
    private boolean quick;

    @Option(names = "--folder", description = "Directory for the result files.")
    private Path folder = Path.of("target", "compare");

    @Option(
            names = {"-o", "--output"},
            description = "Output format: table or json.")
    private String output = "table";

    @Override
    public Integer call() {
        if (!List.of("table", "json").contains(output)) {
            throw new IllegalArgumentException("output: \"" + output + "\" (expected: table or json)");
        }
        if (quick) {
            blocks = Math.min(blocks, 2);
            seconds = Math.min(seconds, 3);
            warmUp = Math.min(warmUp, 2);
            freshWarmUp = Math.min(freshWarmUp, 10);
        }
        ComparisonConfig setup = new ComparisonConfig(
                Checkout.find(),
                systems.stream().map(SystemUnderTest::of).toList(),
                jobs(),
                blocks,
                new ComparisonConfig.Times(
                        Duration.ofSeconds(freshWarmUp), Duration.ofSeconds(warmUp), Duration.ofSeconds(seconds)),
                new ComparisonConfig.Sizes(keySpace, valueBytes));
        System.err.printf(
                "bench: this takes about %d minutes%n", 1 + setup.estimate().toMinutes());
        Comparison comparison = new Comparison(setup, System.err);
        comparison.run(() -> write(comparison));
        System.out.println(output.equals("json") ? comparison.json() : comparison.table());
        System.err.println("bench: results written to " + folder.toAbsolutePath());
        return comparison.hasFailures() ? 1 : 0;
    }

    private List<Job> jobs() {
        List<String> texts = workloads.isEmpty() && curves.isEmpty()
                ? List.of((quick ? QUICK : EVERYTHING).split(",", -1))
                : workloads;
        List<Job> jobs = new ArrayList<>();
        texts.forEach(text -> jobs.add(Job.of(text, clients, connections)));
        for (String curve : curves) {
            List<String> sizes = CURVES.get(WorkloadType.of(curve).sizeUnit());
            if (sizes == null || WorkloadType.of(curve).stage() == Stage.EVENT) {
                throw new IllegalArgumentException(
                        "curve: \"" + curve + "\" (expected: a workload that scales by clients, watchers or keys)");
            }
            sizes.forEach(size -> jobs.add(Job.of(curve + "@" + size, clients, connections)));
        }
        return jobs;
    }

    private void write(Comparison comparison) {
        try {
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("compare.json"), comparison.json());
            Files.writeString(folder.resolve("compare.html"), comparison.page());
            Files.writeString(folder.resolve("compare.md"), comparison.table());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + folder, e);
        }
    }
}
