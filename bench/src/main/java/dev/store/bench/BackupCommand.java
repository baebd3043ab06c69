package dev.store.bench;

import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.HashRequest;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.BlockOrder;
import dev.store.bench.compare.MedianRange;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DataGenerator;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Preload;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.ProcessStats;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.harness.S3Server;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench backup}: measures the cost of an encrypted continuous backup, and the backup and restore of a large state. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Runs puts alternately on clusters with and without continuous backup. Then backs up and restores a large state.")
final class BackupCommand implements Callable<Integer> {

    /** Each block has one interval of warm-up and two of measurement, so it pays for the uploads of as many writes as it counts. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int CLIENTS = 64;
    private static final int LARGE_VALUE_BYTES = 5_000;

    @Option(names = "--blocks", description = "Number of repetitions of the puts; 0 skips them.")
    private int blocks = 8;

    @Option(names = "--warmup", description = "Seconds of warm-up on each cluster.")
    private int warmUp = 60;

    @Option(names = "--megabytes", description = "Total size of the values in the large state; 0 skips it.")
    private int megabytes = 5_000;

    @Option(names = "--s3", description = "Back up to SeaweedFS on this machine, instead of a directory.")
    private boolean s3;

    @Override
    public Integer call() throws IOException {
        Path home = Checkout.find();
        LocalCluster.prepare(home);
        Path scratch = Files.createTempDirectory("store-backup-");
        try (S3Server server = s3 ? new S3Server(scratch.resolve("s3")) : null) {
            MasterKeyFile.add(scratch.resolve("key"));
            Map<String, String> settings =
                    new HashMap<>(server == null ? Map.of("backup.target", scratch.toString()) : server.settings());
            settings.put("backup.key-file", scratch.resolve("key").toString());
            settings.put("backup.interval", INTERVAL.toSeconds() + "s");
            if (megabytes > 0) {
                measureLargeState(home, settings);
            }
            if (blocks > 0) {
                measurePuts(home, settings);
            }
        } finally {
            Node.deleteTree(scratch);
        }
        return 0;
    }

    private void measurePuts(Path home, Map<String, String> settings) {
        try (LocalCluster without = LocalCluster.start(home, 3, "");
                LocalCluster with = LocalCluster.start(home, 3, "")) {
            without.restartWith(Map.of());
            with.restartWith(settings);
            Duration length = Duration.ofSeconds(warmUp);
            double coldWithout = puts(without, Duration.ZERO, length);
            double coldWith = puts(with, Duration.ZERO, length);
            Map<LocalCluster, List<Double>> rates = Map.of(without, new ArrayList<>(), with, new ArrayList<>());
            for (int block = 1; block <= blocks; block++) {
                for (var side : BlockOrder.of(List.copyOf(rates.entrySet()), block)) {
                    side.getValue().add(puts(side.getKey(), INTERVAL, INTERVAL.multipliedBy(2)));
                }
            }
            awaitBackup(with);
            System.out.printf(Locale.ROOT, "puts/s, cold: %.0f without backup, %.0f with%n", coldWithout, coldWith);
            rates.forEach((cluster, all) -> {
                MedianRange rate = MedianRange.of(all);
                System.out.printf(
                        Locale.ROOT,
                        "puts/s, warm, %s backup: median %.0f (%.0f to %.0f)%n",
                        cluster.equals(with) ? "with" : "without",
                        rate.median(),
                        rate.min(),
                        rate.max());
            });
        }
    }

    private static double puts(LocalCluster cluster, Duration warmUp, Duration length) {
        LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), System.err);
        try (Connections connections =
                        new Connections(List.of(cluster.endpoints().get(cluster.leader())), 8, 2);
                Workload load =
                        Workloads.named("put", connections, LoadSettings.standard(10_000, 256, 0), CLIENTS, driver)) {
            return driver.run(load, new LoadPlan(CLIENTS, 0, warmUp, length, Duration.ZERO))
                    .get(0)
                    .perSecond();
        }
    }

    private void measureLargeState(Path home, Map<String, String> settings) {
        try (LocalCluster cluster = LocalCluster.start(home, 1, "")) {
            long keys = megabytes * 1_000_000L / LARGE_VALUE_BYTES;
            try (Connections connections = new Connections(cluster.endpoints(), 1, 1)) {
                Preload.run(connections, new DataGenerator(LoadSettings.standard(keys, LARGE_VALUE_BYTES, 0)), keys);
            }
            long hash = hash(cluster);
            cluster.restartWith(settings);
            long start = System.nanoTime();
            awaitBackup(cluster);
            System.out.printf(
                    Locale.ROOT,
                    "backup of %d keys: %.0f s, peak memory of the node %d MiB%n%s",
                    keys,
                    (System.nanoTime() - start) / 1e9,
                    ProcessStats.of(cluster.pids()).peakResidentBytes() >> 20,
                    backup(cluster, "list").output());
            cluster.stop();
            Node.deleteTree(cluster.settingsFile(0).resolveSibling("data"));
            start = System.nanoTime();
            String restored = backup(cluster, "restore --at latest").output();
            System.out.printf(Locale.ROOT, "restore: %.0f s%n", (System.nanoTime() - start) / 1e9);
            cluster.restartWith(Map.of());
            if (hash(cluster) != hash) {
                throw new IllegalStateException("the restored state differs: " + restored);
            }
        }
    }

    private static long hash(LocalCluster cluster) {
        try (NodeClient client = new NodeClient(cluster.endpoints().get(0))) {
            return client.maintenance(Await.TIMEOUT)
                    .hash(HashRequest.getDefaultInstance())
                    .getHash();
        }
    }

    private static void awaitBackup(LocalCluster cluster) {
        try (NodeClient client = new NodeClient(cluster.endpoints().get(cluster.leader()))) {
            String end = "\"to_revision\":" + client.awaitStatus().getHeader().getRevision() + ",";
            Await.until(Duration.ofMinutes(30), INTERVAL, "a backup with " + end, () -> backup(cluster, "list -o json")
                    .output()
                    .contains(end));
        }
    }

    /** The command gets the default heap of a node, whatever the size of the machine. */
    private static StoreCommand.Result backup(LocalCluster cluster, String arguments) {
        Path output = cluster.directory().resolve("command");
        Node.deleteTree(output);
        var unused = output.toFile().mkdir();
        StoreCommand store =
                new StoreCommand(new Distribution(Checkout.find()), output, Map.of("JAVA_TOOL_OPTIONS", "-Xmx512m"));
        return store.shell(
                "bin/store backup " + arguments + " --config " + cluster.settingsFile(0), Duration.ofMinutes(30));
    }
}
