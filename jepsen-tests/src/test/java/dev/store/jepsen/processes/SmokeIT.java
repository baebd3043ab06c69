package dev.store.jepsen.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Distribution;
import dev.store.jepsen.cluster.Ports;
import dev.store.jepsen.cluster.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The one process test of the default tier: start a cluster, kill its leader, back up and restore, all with the command line. */
@Timeout(600)
class SmokeIT {
    @TempDir
    Path folder;

    @Test
    void aClusterSurvivesTheLossOfItsLeaderAndItsBackupIsRestored() throws InterruptedException {
        int base = StoreCommand.freeBasePort();
        StoreCommand store = store("127.0.0.1:" + base + ",127.0.0.1:" + (base + 10) + ",127.0.0.1:" + (base + 20));
        try {
            run(store, "cluster", "start", "--base-port", String.valueOf(base));
            run(store, "put", "greeting", "hello");
            killTheLeaderUnderAWatch(store);
            run(store, "snapshot", "save", "backup.snap");
        } finally {
            run(store, "cluster", "destroy", "--yes");
        }
        restoreAndRead();
    }

    private static void killTheLeaderUnderAWatch(StoreCommand store) throws InterruptedException {
        File events = store.newOutput();
        Process watch = store.start(events, "watch", "greeting", "--snapshot");
        try {
            Await.until(Await.PATIENCE, "the first value", () -> read(events).contains("hello"));

            run(store, "cluster", "kill", leader(store).replace("node", ""));
            run(store, "put", "greeting", "after-failover");

            assertThat(run(store, "get", "greeting")).contains("after-failover");
            Await.until(Await.PATIENCE, "the second value", () -> read(events).contains("after-failover"));
        } finally {
            watch.destroyForcibly().waitFor();
        }
    }

    private void restoreAndRead() throws InterruptedException {
        String endpoint = "127.0.0.1:" + Ports.free();
        StoreCommand store = store(endpoint);
        String settings = """
                cluster: {name: restored}
                node: {name: r1, data: restored}
                client: {listen: "%s"}
                raft: {listen: "127.0.0.1:%d"}
                """.formatted(endpoint, Ports.free());
        write(folder.resolve("restored.yaml"), settings);
        run(store, "snapshot", "restore", "backup.snap", "--config", "restored.yaml");
        File log = folder.resolve("restored.log").toFile();
        Process node = store.start(log, "server", "--config", "restored.yaml");
        try {
            Await.until(Await.PATIENCE, "the restored value", () -> {
                assertThat(node.isAlive()).as(read(log)).isTrue();
                return store.run("get", "greeting").output().contains("after-failover");
            });
            run(store, "put", "greeting", "after-restore");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static String leader(StoreCommand store) {
        String members = run(store, "member", "list", "-o", "json");
        return JsonParser.parseString(members).getAsJsonObject().getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(member -> member.get("role").getAsString().equals("leader"))
                .map((JsonObject member) -> member.get("name").getAsString())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader in " + members));
    }

    private StoreCommand store(String endpoints) {
        return new StoreCommand(
                Distribution.find(),
                folder,
                Map.of(
                        "STORE_ENDPOINTS", endpoints,
                        "STORE_LOCAL_DIR", folder.resolve("cluster").toString(),
                        "XDG_CONFIG_HOME", folder.resolve("config").toString()));
    }

    private static String run(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static String read(File file) {
        try {
            return Files.readString(file.toPath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
