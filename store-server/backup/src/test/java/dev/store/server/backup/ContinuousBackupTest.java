package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.raft.BackupSource;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.seeds.Cases;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backups that running members save to a directory. */
@Tag("full")
@Timeout(600)
class ContinuousBackupTest {

    @TempDir
    Path directory;

    private final Map<String, String> settings = new HashMap<>();
    private Path target;

    @BeforeEach
    void configure() throws IOException {
        target = Files.createDirectory(directory.resolve("target"));
        settings.putAll(Map.of(
                "backup.target",
                target.toString(),
                "backup.interval",
                "200ms",
                "backup.snapshot-interval",
                "1h",
                "backup.retention",
                "1h"));
    }

    private Backups backups() {
        return Backups.open(TestProduct.settings(settings).get(BackupSettings.class), false, warning -> {});
    }

    private List<Backups.Summary> windows() {
        try {
            return backups().list();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitWindow(Predicate<Backups.Summary> wanted) {
        TestCluster.await("the backup", () -> windows().stream().anyMatch(wanted));
    }

    private static KeyspaceView.ContentHash recorded(TestCluster.Node node, long revision) {
        try (KeyspaceView view = node.server().replica().view()) {
            return view.hash(revision);
        }
    }

    private KeyspaceView.ContentHash restored(long revision) throws IOException {
        try (Keyspace state = backups()
                        .find("store", Moment.ofRevision(revision))
                        .run(Files.createTempDirectory(directory, ""))
                        .state();
                KeyspaceView view = state.view()) {
            assertThat(view.revision()).isEqualTo(revision);
            return view.hash(0);
        }
    }

    private static CompletableFuture<?> write(StoreClient client, int count, int valueBytes) {
        return CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(i -> i % 7 == 6
                        ? client.kv().delete("key" + i % 50)
                        : client.kv().put("key" + i % 50, i + "v".repeat(valueBytes)))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void twentyRandomRevisionsAreRestoredExactlyAfterLeaderChanges() throws IOException {
        settings.putAll(
                Map.of("backup.snapshot-interval", "2s", "snapshot.interval", "1s", "snapshot.keep-log-entries", "0"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 3, settings)) {
            awaitWindow(window -> true);
            for (int round = 0; round < 3; round++) {
                try (StoreClient client = cluster.follower().connect()) {
                    TestCluster.Node leader = cluster.leader();
                    write(client, 200, 10).join();
                    CompletableFuture<?> writes = write(client, 200, 10);
                    leader.stop();
                    cluster.restart(leader);
                    writes.join();
                    cluster.awaitReady();
                }
            }
            TestCluster.Node node = cluster.leader();
            long last = node.revision();
            awaitWindow(window -> window.toRevision() >= last);

            assertThat(windows()).hasSize(1);
            Cases.run(20, random -> {
                long revision = 1 + random.nextLong(last);
                assertThat(restored(revision)).isEqualTo(recorded(node, revision));
            });
        }
    }

    @Test
    void changesThatThePurgedLogHeldAreSavedAfterAnOutage() throws IOException {
        settings.putAll(Map.of("snapshot.log-bytes", "1MiB", "snapshot.keep-log-entries", "0"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 1, settings);
                StoreClient client = cluster.leader().connect()) {
            TestCluster.Node node = cluster.leader();
            write(client, 1, 1).join();
            awaitWindow(window -> true);
            write(client, 1, 1).join();
            awaitWindow(window -> window.toRevision() == 2);
            duringOutage(
                    node,
                    () -> TestCluster.await("the purge of the log", () -> {
                        write(client, 1, 500_000).join();
                        return MaintenanceGrpc.newBlockingStub(node.channel())
                                        .status(StatusRequest.getDefaultInstance())
                                        .getLog()
                                        .getFirstIndex()
                                > 10;
                    }));
            assertThat(windows()).hasSize(1);
            assertThat(restored(node.revision())).isEqualTo(recorded(node, 0));
        }
    }

    @Test
    void anOutageOfTheTargetHoldsBackNoLogAndLeavesAGapOnlyIfItIsLong() throws IOException {
        settings.putAll(Map.of("snapshot.log-bytes", "4MiB", "snapshot.keep-log-bytes", "0"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 1, settings);
                StoreClient client = cluster.leader().connect()) {
            TestCluster.Node node = cluster.leader();
            write(client, 1, 1).join();
            awaitWindow(window -> true);
            write(client, 1, 1).join();
            awaitWindow(window -> window.toRevision() == 2);
            duringOutage(node, () -> write(client, 6, 500_000).join());
            assertThat(windows()).hasSize(1);
            assertThat(restored(node.revision())).isEqualTo(recorded(node, 0));

            BackupSource source = node.server().replica().backupSource();
            long unsaved = source.applied().position().index() + 5;
            duringOutage(
                    node,
                    () -> TestCluster.await("the purge of the log", () -> {
                        write(client, 1, 500_000).join();
                        try {
                            return !source.readLog(unsaved, source.applied().position(), entry -> {});
                        } catch (IOException purgedMeanwhile) {
                            return false;
                        }
                    }));
            assertThat(windows()).hasSize(2);
            assertThat(restored(node.revision())).isEqualTo(recorded(node, 0));
        }
    }

    private static String metrics(TestCluster.Node node) throws IOException {
        try (InputStream in = URI.create("http://" + node.clientEndpoint() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void duringOutage(TestCluster.Node node, Runnable writes) throws IOException {
        Path away = Files.move(target, directory.resolve("away"));
        Supplier<String> notes = () -> node.maintenance()
                .status(StatusRequest.getDefaultInstance())
                .getProblemsList()
                .toString();
        TestCluster.await("the note", () -> notes.get().contains("create or mount it"));
        assertThat(metrics(node))
                .contains("store_backup_failing 1")
                .containsPattern("\nstore_backup_last_success_timestamp_seconds [1-9]");
        writes.run();
        Files.move(away, target);
        awaitWindow(window -> window.toRevision() == node.revision());
        TestCluster.await("no note", () -> !notes.get().contains("backup:"));
    }

    @Test
    void aNewKeyOrAnEmptiedTargetGetsANewSnapshotAndOldOnesExpire() throws IOException {
        Path key = directory.resolve("key");
        MasterKeyFile.add(key);
        settings.putAll(
                Map.of("backup.key-file", key.toString(), "backup.retention", "1s", "backup.keep-snapshots", "1"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 1, settings);
                StoreClient client = cluster.leader().connect()) {
            TestCluster.Node node = cluster.leader();
            awaitWindow(window -> true);
            write(client, 3, 1).join();
            Files.move(target.resolve("store"), directory.resolve("deleted"));
            awaitWindow(window -> window.fromRevision() == 3);

            write(client, 1, 1).join();
            MasterKeyFile.add(key);
            awaitWindow(window -> window.fromRevision() == 4);
            node.stop();
            Files.write(key, Files.readAllLines(key).subList(0, 1));
            assertThat(restored(4).entries()).isEqualTo(3);
        }
    }

    private static void awaitNote(TestCluster.Node node, String text) {
        TestCluster.await(
                text,
                () -> node.maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getProblemsList()
                        .toString()
                        .contains(text));
    }

    @Test
    void aVoterReportsItsOwnKeyAndItsOwnDirectory() throws IOException {
        Path shared = directory.resolve("shared.key");
        MasterKeyFile.add(shared);
        for (String name : List.of("n1", "n2", "n3")) {
            Files.copy(shared, directory.resolve(name + ".key"));
            Files.createDirectory(target.resolve(name));
        }
        settings.put("backup.key-file", directory + "/" + TestCluster.NODE_NAME + ".key");
        settings.put("backup.target", target + "/" + TestCluster.NODE_NAME);
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 3, settings)) {
            TestCluster.Node follower = cluster.follower();
            awaitNote(follower, "must share one target");
            assertThat(metrics(follower)).contains("store_backup_failing 1");
            Path key = directory.resolve(follower.name() + ".key");
            MasterKeyFile.add(key);
            awaitNote(follower, "but the leader's has");

            TestCluster.awaitServed("the transfer", () -> cluster.handLeadershipTo(follower));
            awaitNote(follower, "is missing on");
            Files.copy(shared, key, StandardCopyOption.REPLACE_EXISTING);
            awaitNote(follower, "vanished");

            TestCluster.Node keyless = cluster.follower();
            keyless.stop();
            settings.remove("backup.key-file");
            cluster.restart(keyless);
            cluster.awaitReady();
            TestCluster.awaitServed("the transfer", () -> cluster.handLeadershipTo(keyless));
            awaitNote(keyless, "but not on the leader");
        }
    }

    @Test
    void aShutdownSavesTheLastWrites() throws IOException {
        settings.putAll(Map.of("backup.interval", "1m", "node.shutdown-timeout", "5m"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 1, settings);
                StoreClient client = cluster.leader().connect()) {
            awaitWindow(window -> true);
            write(client, 3, 1).join();
        }
        assertThat(restored(3).entries()).isEqualTo(3);
    }

    @Test
    void anEmptyNodeFoundsNoClusterBesideTheBackupOfItsName() throws IOException {
        try (TestCluster _ = TestCluster.start(directory.resolve("first"), 1, settings)) {
            awaitWindow(_ -> true);
        }

        assertThatThrownBy(() -> TestCluster.start(directory.resolve("unmounted"), 1, settings))
                .hasMessageContaining("has a backup of a cluster named");
        settings.put("cluster.name", "other");
        try (TestCluster _ = TestCluster.start(directory.resolve("other"), 1, settings)) {
            awaitWindow(window -> window.history().startsWith("other/"));
        }
    }
}
