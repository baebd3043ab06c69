package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Cluster;
import dev.store.harness.MemberHashes;
import dev.store.harness.Node;
import dev.store.harness.S3Server;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores with the command line from the encrypted backup that three nodes save to a real S3 server. */
@Timeout(1_800)
class PointInTimeIT {

    @TempDir
    Path directory;

    @AutoClose
    private S3Server s3;

    @AutoClose
    private Cluster cluster;

    @AutoClose
    private StoreClient client;

    private StoreCommand store;

    @BeforeEach
    void start() throws IOException {
        s3 = new S3Server(directory.resolve("s3"));
        Path key = directory.resolve("key");
        MasterKeyFile.add(key);
        Map<String, String> settings = new HashMap<>(s3.settings());
        settings.putAll(Map.of(
                "backup.interval",
                "1s",
                "backup.snapshot-interval",
                "20s",
                "backup.retention",
                "1h",
                "backup.key-file",
                key.toString(),
                "secrets.key-file",
                key.toString()));
        cluster = Cluster.start(3, settings);
        client = StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofMinutes(2))
                .build();
        store = cluster.command(directory);
        awaitBackup();
    }

    @Test
    void aTeamUndoesItsMistakeAndThenTheClusterGoesBack() {
        run(
                0,
                "echo 'retries: 3' | bin/store config publish pay/app.yaml -f -"
                        + " && echo hunter2 | bin/store config publish pay/token -f - --secret");
        client.kv().put("pay/deleted", "old").join();
        client.kv().put("pay/changed", "old").join();
        long before = cluster.revision();
        run(0, "echo 'retries: 0' | bin/store config publish pay/app.yaml -f - && bin/store config delete pay/token");
        client.kv().delete("pay/deleted").join();
        List.of("pay/changed", "pay/changed\0consul/meta", "pay/added", "other")
                .forEach(key -> client.kv().put(key, "new").join());
        writeWithFaults(1);

        String part = restore(cluster.node("n1"), before) + " --group pay --secret pay/token --prefix pay/";
        long unchanged = cluster.revision();
        assertThat(run(2, part))
                .contains(
                        "-retries: 0\n+retries: 3",
                        "update key pay/changed\n-new\n+old",
                        "delete key pay/changed\\x00consul/meta",
                        "1 newer",
                        "--yes")
                .doesNotContain("hunter2");
        assertThat(run(1, part.replace("--prefix pay/", "--prefix other") + " --prune --yes"))
                .contains("has no data");
        assertThat(cluster.revision()).isEqualTo(unchanged);
        run(0, part + " --prune --yes");
        assertThat(run(0, "bin/store config get pay/app.yaml --version 3 && bin/store config get pay/token"))
                .contains("retries: 3", "hunter2");
        assertThat(keys(cluster.leader(), 0))
                .map(entry ->
                        entry.getKey().toStringUtf8() + "=" + entry.getValue().toStringUtf8())
                .filteredOn(entry -> !entry.startsWith("load/"))
                .containsExactly("other=new", "pay/changed=old", "pay/deleted=old");

        assertThat(run(5, restore(cluster.node("n1"), before))).contains("not empty");
        long revision = unchanged - 5;
        List<KeyValue> recorded = keys(cluster.leader(), revision);
        wipeAll();
        assertThat(run(5, restore(cluster.node("n1"), revision) + " --set backup.key-file="))
                .contains("is encrypted");
        restoreAll(revision, recorded);
        client.kv().put("after", "v").join();
        assertThat(cluster.revision()).isGreaterThan(1_000_000_000);
        Await.until(
                Await.TIMEOUT,
                "the events from before the restore",
                () -> run(0, "bin/store events --name pay/token").contains("Entry deleted"));
        awaitBackup();
    }

    @Test
    @Tag("long")
    void clustersThatAreRestoredToTwentyRandomRevisionsHaveTheStatesOfThen() {
        writeWithFaults(6);
        Map<Long, List<KeyValue>> recorded = new LinkedHashMap<>();
        new Random(Long.getLong("store.seed", 7))
                .longs(1, cluster.revision())
                .distinct()
                .limit(20)
                .forEach(revision -> recorded.put(revision, keys(cluster.leader(), revision)));
        recorded.forEach((revision, keys) -> {
            wipeAll();
            restoreAll(revision, keys);
        });

        client.kv().put("in a restored cluster", "v").join();
        long revision = cluster.revision();
        List<KeyValue> keys = keys(cluster.leader(), 0);
        awaitBackup();
        wipeAll();
        restoreAll(revision, keys);
        assertThat(cluster.revision()).isGreaterThan(revision);
    }

    /** Kills leaders under load, the first one while the S3 server hangs. The backup must have no gap. */
    private void writeWithFaults(int kills) {
        Writers writers = new Writers(client, "load/");
        writers.start();
        ChildProcesses.signal(s3.pid(), "STOP");
        for (int i = 0; i < kills; i++) {
            writers.awaitMore(100);
            Node leader = cluster.leader();
            leader.kill();
            writers.awaitMore(20);
            ChildProcesses.signal(s3.pid(), "CONT");
            leader.start();
            cluster.awaitReady(Await.TIMEOUT);
        }
        writers.stop();
        assertThat(writers.failures).isEmpty();
        assertThat(awaitBackup()).containsOnlyOnce("\"history\"");
    }

    private String awaitBackup() {
        String end = "\"to_revision\":" + cluster.revision() + ",";
        return Await.value(
                Await.TIMEOUT,
                "a backup with " + end,
                () -> Optional.of(store.run(
                                        "backup",
                                        "list",
                                        "-o",
                                        "json",
                                        "--config",
                                        cluster.node("n1").settingsFile().toString())
                                .output())
                        .filter(list -> list.contains(end)));
    }

    private void wipeAll() {
        cluster.nodes().forEach(Node::kill);
        cluster.nodes().forEach(Node::wipe);
    }

    private void restoreAll(long revision, List<KeyValue> expected) {
        for (Node node : cluster.nodes()) {
            assertThat(run(0, restore(node, revision)))
                    .contains("restored revision " + revision + " ", "Access mode: off");
        }
        cluster.nodes().forEach(Node::start);
        cluster.awaitReady(Await.TIMEOUT);
        cluster.nodes().forEach(node -> assertThat(keys(node, 0)).isEqualTo(expected));
        MemberHashes.requireEqual(cluster, Await.TIMEOUT);
    }

    private static String restore(Node node, long revision) {
        return "bin/store backup restore --config " + node.settingsFile() + " --at " + revision;
    }

    private String run(int exitCode, String line) {
        StoreCommand.Result result = store.shell(line);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static List<KeyValue> keys(Node node, long revision) {
        RangeRequest all = RangeRequest.newBuilder()
                .setRange(Range.newBuilder()
                        .setKeys(KeySelector.newBuilder().setPrefix(ByteString.EMPTY))
                        .setRevision(revision))
                .build();
        return Await.value(Await.TIMEOUT, "the keys of " + node, () -> {
            List<KeyValue> keys = new ArrayList<>();
            node.client()
                    .kv(Await.TIMEOUT)
                    .streamRange(all)
                    .forEachRemaining(chunk -> keys.addAll(chunk.getEntriesList()));
            return Optional.of(keys);
        });
    }
}
