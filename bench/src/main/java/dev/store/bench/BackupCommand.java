package dev.store.bench;

import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.HashRequest;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DataGenerator;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Preload;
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
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench backup}: measures the cost of a continuous backup, and the backup and restore of a large state. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Backs up and restores a large state. Then runs puts side by side on clusters with and without continuous backup.")
final class BackupCommand implements Callable<Integer> {

    private static final int LARGE_VALUE_BYTES = 5_000;

    @Option(names = "--rounds", description = "Number of pairs of new clusters for the puts; 0 skips them.")
    private int rounds = 8;

    @Option(
            names = "--seconds",
            description = "Length of the measurement in each round. Use a multiple of the interval.")
    private int seconds = 120;

    @Option(names = "--warmup", description = "Seconds of warm-up in each round, reported as the cold result.")
    private int warmUp = 120;

    @Option(names = "--interval", description = "The setting backup.interval, in seconds.")
    private int interval = 30;

    @Option(names = "--encrypt", description = "Encrypt the backup.")
    private boolean encrypt;

    @Option(names = "--megabytes", description = "Total size of the values in the large state; 0 skips it.")
    private int megabytes = 5_000;

    @Option(names = "--s3", description = "Back up to SeaweedFS on this machine, instead of a directory.")
    private boolean s3;

    @Override
    public Integer call() throws IOException {
        if (warmUp < 1) {
            throw new IllegalArgumentException("warm-up: " + warmUp + " s (expected: at least 1)");
        }
        Path home = Checkout.find();
        LocalCluster.prepare(home);
        Path scratch = Files.createTempDirectory("store-backup-");
        try (S3Server server = s3 ? new S3Server(scratch.resolve("s3")) : null) {
            Map<String, String> settings =
                    new HashMap<>(server == null ? Map.of("backup.target", scratch.toString()) : server.settings());
            if (encrypt) {
                MasterKeyFile.add(scratch.resolve("key"));
                settings.put("backup.key-file", scratch.resolve("key").toString());
            } else if (server != null) {
                settings.put("backup.insecure-unencrypted", "true");
            }
            settings.put("backup.interval", interval + "s");
            if (megabytes > 0) {
                measureLargeState(home, settings);
            }
            if (rounds > 0) {
                measurePuts(home, settings);
            }
        } finally {
            Node.deleteTree(scratch);
        }
        return 0;
    }

    private void measurePuts(Path home, Map<String, String> settings) {
        BackupCost cost = new BackupCost(Duration.ofSeconds(warmUp), Duration.ofSeconds(seconds));
        for (int round = 1; round <= rounds; round++) {
            try (LocalCluster first = LocalCluster.start(home, 3, "");
                    LocalCluster second = LocalCluster.start(home, 3, "")) {
                // Alternate, so that the order in which the clusters start favours neither.
                boolean backUpFirst = round % 2 == 0;
                first.restartWith(backUpFirst ? settings : Map.of());
                second.restartWith(backUpFirst ? Map.of() : settings);
                LocalCluster with = backUpFirst ? first : second;
                cost.measure(backUpFirst ? second : first, with);
                // A backup that falls behind would seem cheap.
                awaitBackup(with, Duration.ofSeconds(interval + 20L));
                System.out.println(backup(with, "list").output());
            }
        }
        System.out.println(cost.total());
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
            awaitBackup(cluster, Duration.ofMinutes(30));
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

    private static long revision(LocalCluster cluster) {
        try (NodeClient client = new NodeClient(cluster.endpoints().get(cluster.leader()))) {
            return client.awaitStatus().getHeader().getRevision();
        }
    }

    private static void awaitBackup(LocalCluster cluster, Duration timeout) {
        String end = "\"to_revision\":" + revision(cluster) + ",";
        Await.until(
                timeout,
                Duration.ofSeconds(5),
                "a backup with " + end,
                () -> backup(cluster, "list -o json").output().contains(end));
    }

    /** The command gets the default heap of a node, whatever the size of the machine. */
    private static StoreCommand.Result backup(LocalCluster cluster, String arguments) {
        Path output = cluster.directory().resolve("command");
        Node.deleteTree(output);
        var _ = output.toFile().mkdir();
        StoreCommand store =
                new StoreCommand(new Distribution(Checkout.find()), output, Map.of("JAVA_TOOL_OPTIONS", "-Xmx512m"));
        return store.shell(
                "bin/store backup " + arguments + " --config " + cluster.settingsFile(0), Duration.ofMinutes(30));
    }
}
