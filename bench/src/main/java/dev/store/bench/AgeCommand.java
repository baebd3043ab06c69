package dev.store.bench;

import dev.store.bench.age.AgeBenchmark;
import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.EtcdCluster;
import dev.store.bench.cluster.LocalCluster;
import java.time.Duration;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench age}: measures what a history of unrelated changes adds to the cost of polls, lists, reconnects and restarts. */
@Command(
        name = "age",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Compares a new cluster with one that has a long history of unrelated changes.")
final class AgeCommand implements Runnable {
    @Option(names = "--changes", description = "Number of unrelated changes.")
    private int changes = 1_000_000;

    @Option(names = "--restarts", description = "Number of restarts, each followed by one cold request of each kind.")
    private int restarts = 5;

    @Option(names = "--seconds", description = "Time for which each warm request is repeated.")
    private int seconds = 10;

    @Option(names = "--etcd", description = "Also measure the etcd on the PATH.")
    private boolean etcd;

    @Override
    public void run() {
        if (changes < 0 || restarts < 0 || seconds < 0) {
            throw new IllegalArgumentException("--changes, --restarts and --seconds must not be negative");
        }
        LocalCluster.prepare(Checkout.find());
        measure("Store", () -> LocalCluster.start(Checkout.find(), 3, ""));
        if (etcd) {
            measure("etcd", () -> EtcdCluster.start(3));
        }
    }

    private void measure(String system, Supplier<Cluster> start) {
        try (Cluster young = start.get();
                Cluster aged = start.get()) {
            String table = new AgeBenchmark(young, aged, changes).run(restarts, Duration.ofSeconds(seconds));
            System.out.printf("## %s%n%n%s%n", system, table);
        }
    }
}
