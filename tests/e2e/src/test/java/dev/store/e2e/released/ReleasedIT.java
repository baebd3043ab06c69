package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import dev.store.released.BreakingChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests backward compatibility: the data of earlier commits opens completely, and commands still give compatible JSON
 * output and exit codes, except where the changelog lists a breaking change.
 */
@Timeout(1_800)
@Tag("essential")
class ReleasedIT {
    private static final String ALL = "dev.store.e2e.released.Release#all";
    private static final String RECENT = "dev.store.e2e.released.Release#withContinuousBackup";
    private static final int DENIED = 7;

    /** The commands that run through {@code bin/store}, because they depend on its locale, class path or exit code. */
    private static final Pattern LAUNCHED =
            Pattern.compile("(put|get) names/|get absent|service register old |lock show |txn ");

    private final OutputChanges changes = new OutputChanges(BreakingChanges.read());

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource(ALL)
    void aDataDirectoryOpensCompletelyAndCommandsGiveTheSameOutput(Release release) throws Exception {
        Map<String, String> settings = ZooKeeperRecords.settings(ProductionRecords.SETTINGS);
        // A sweep of the retention would change the revision that the commands print.
        settings.put("history.check-interval", intervalWithLatestCheck());
        try (Cluster cluster = Cluster.create(1, settings)) {
            Node node = cluster.nodes().get(0);
            unzip(release.data(), node.data());
            node.start();
            cluster.awaitReady(Await.TIMEOUT);
            InProcessCommand store = Release.inProcess(directory, node);

            UnaryOperator<JsonElement> expected = RegionRecords.afterStart(release, store, cluster);
            requireResponses(
                    release,
                    node,
                    "reads.txt",
                    (before, now) -> JsonCompatibility.missingContent(
                            CleanupRecords.afterArchiving(release, expected.apply(before), now), now));
            requireResponses(release, node, "status.txt", JsonCompatibility::missingShape);
            new AdapterRecords(release, node).check();
            new ZooKeeperRecords(release, node).check(false);
            ImportRecords.check(release, node);
            store.succeed("config import '" + release.export().toAbsolutePath() + "' -n imported");
            assertThat(store.succeed("config get pay/limits.yaml -n imported")).contains("max: 1");
            if (Files.exists(release.contexts())) {
                requireCredentials(release, store);
                OwnedLeases.check(release, store, node);
                store.succeed("lease keep-alive 4711 --once");
                store.succeed("lease revoke 4711");
            }
        }
    }

    /** A job runs at the multiples of its interval on the machine's monotonic clock, so any fixed interval could end during a test. */
    private static String intervalWithLatestCheck() {
        long nowMinutes = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        return IntStream.rangeClosed(30, 60)
                        .boxed()
                        .max(Comparator.comparingInt(minutes -> minutes - Math.floorMod(nowMinutes, minutes)))
                        .orElseThrow()
                + "m";
    }

    /** The stored token and password still authenticate, and the stored roles allow what they did and no more. */
    private void requireCredentials(Release release, InProcessCommand store) throws IOException {
        Path contexts = directory.resolve(Release.CONTEXTS);
        Files.createDirectories(contexts.getParent());
        Files.copy(release.contexts(), contexts);
        assertThat(store.succeed("whoami --context ci")).startsWith("token:ci");
        store.succeed("login root --password-stdin < password.txt");
        store.succeed("context use default");
        // The recorded gateway was published without a credential.
        store.succeed("access mode enforce --keep-unchecked-routes");

        store.succeed("put shop/cart 1 --context ci");
        assertThat(store.run("get greeting --context ci").exitCode()).isEqualTo(DENIED);
        ProductionRecords.check(release, store);
        CleanupRecords.check(release, store);
        PlanRecords.check(release, store);
        RegionRecords.check(release, store);
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aSnapshotIsRestoredCompletely(Release release) throws Exception {
        try (Cluster restored = Cluster.create(0, Map.of("cluster.name", "restored"))) {
            Node node = restored.newJoiner("r1");
            node.set("cluster.join", "false");
            ZooKeeperRecords.settings(ProductionRecords.SETTINGS).forEach(node::set);
            InProcessCommand store = Release.inProcess(directory, node);
            StoreCommand.Result made = Release.command(directory, node)
                    .run(
                            "snapshot",
                            "restore",
                            release.backup().toAbsolutePath().toString(),
                            "--cluster.name=restored",
                            "--node.name=r1",
                            "--node.data=" + node.data());
            assertThat(made.exitCode()).as(made.output()).isZero();
            node.start();
            restored.awaitReady(Await.TIMEOUT);

            for (CommandOutput before : release.recordedOutputs("reads.txt")) {
                if (before.command().startsWith("range") || before.command().startsWith("config list")) {
                    CommandOutput now = CommandOutput.of(store, before.command());
                    assertThat(changes.unlisted(before, now, JsonCompatibility::missingShape))
                            .as(now.line())
                            .isEmpty();
                }
            }
            new ZooKeeperRecords(release, node).check(true);
            ImportRecords.check(release, node);
            if (Files.exists(release.contexts())) {
                requireCredentials(release, store);
            }
        }
    }

    @ParameterizedTest
    @MethodSource(RECENT)
    void aContinuousBackupIsRestoredCompletely(Release release) throws Exception {
        try (Cluster cluster = Cluster.create(1, ZooKeeperRecords.settings(ProductionRecords.SETTINGS))) {
            Node node = cluster.nodes().get(0);
            StoreCommand.Result made = Release.command(directory, node)
                    .run(
                            "backup",
                            "restore",
                            "--at=latest",
                            "--set=node.name=" + node.name(),
                            "--set=node.data=" + node.data(),
                            "--set=raft.listen=" + node.raftEndpoint(),
                            "--set=cluster.members=" + node.setting("cluster.members"),
                            "--set=backup.target=" + release.continuousBackup().toAbsolutePath(),
                            "--set=backup.key-file="
                                    + Release.shared("master.key").toAbsolutePath());
            assertThat(made.exitCode()).as(made.output()).isZero();
            node.start();
            cluster.awaitReady(Await.TIMEOUT);
            InProcessCommand store = Release.inProcess(directory, node);

            for (CommandOutput before : release.recordedOutputs("reads.txt")) {
                if (before.command().matches("(range|config (list|get|history)|(traffic|gateway) get).*")) {
                    // A restore raises the revision of the cluster, but not those of its entries.
                    JsonObject output = before.output().getAsJsonObject();
                    output.remove(output.has("header_revision") ? "header_revision" : "revision");
                    CommandOutput now = CommandOutput.of(store, before.command());
                    assertThat(changes.unlisted(before, now, JsonCompatibility::missingContent))
                            .as(now.line())
                            .isEmpty();
                }
            }
            new ZooKeeperRecords(release, node).check(true);
            ImportRecords.check(release, node);
            requireCredentials(release, store);
        }
    }

    @ParameterizedTest
    @MethodSource(RECENT)
    void anInterruptedMigrationResumesFromItsCheckpoint(Release release) throws Exception {
        try (Cluster cluster = Cluster.create(1, ProductionRecords.SETTINGS)) {
            Node node = cluster.nodes().get(0);
            unzip(release.data(), node.data());
            node.start();
            try (InterruptedMigrations migrations = new InterruptedMigrations(release, directory, node)) {
                cluster.awaitReady(Await.TIMEOUT);
                migrations.resume();
            }
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void writeCommandsGiveTheSameOutput(Release release) {
        try (Cluster cluster = Cluster.start(1, Map.of("history.keep-time", "1d"))) {
            requireResponses(release, cluster.leader(), "writes.txt", JsonCompatibility::missingShape);
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void anOfflineClientReadsItsDiskCache(Release release) {
        assertThat(ClientCaches.read(release.caches())).contains("host-1/a", "max=1");
    }

    private void requireResponses(
            Release release, Node node, String commands, BiFunction<JsonElement, JsonElement, List<String>> compare) {
        StoreCommand launcher = Release.command(directory, node);
        InProcessCommand store = Release.inProcess(directory, node);
        List<String> differences = new ArrayList<>();
        for (CommandOutput before : release.recordedOutputs(commands)) {
            CommandOutput now = LAUNCHED.matcher(before.command()).lookingAt()
                    ? CommandOutput.of(launcher, before.command())
                    : CommandOutput.of(store, before.command());
            differences.addAll(changes.unlisted(before, now, compare));
        }
        assertThat(differences).isEmpty();
    }

    private static void unzip(Path file, Path target) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path path = target.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.createDirectories(path.getParent());
                    Files.copy(zip.getInputStream(entry), path);
                }
            }
        }
    }
}
