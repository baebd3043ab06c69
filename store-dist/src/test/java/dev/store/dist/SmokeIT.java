package dev.store.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The process test of the default tier: starts a cluster, kills its leader, backs it up and restores it. */
@Timeout(600)
class SmokeIT {
    /** A local cluster takes ten ports for each node. */
    private static final int PORTS = 30;

    @TempDir
    Path directory;

    @Test
    void aClusterSurvivesTheLossOfItsLeaderAndItsBackupIsRestored() throws Exception {
        int base = freePorts();
        Shell store =
                new Shell(directory, "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(base, base + 10, base + 20));
        try {
            openTheConsole(store.run("cluster", "start", "--base-port", String.valueOf(base)));
            store.run("put", "greeting", "hello");
            killTheLeaderUnderAWatch(store);
            store.run("snapshot", "save", "backup.snap");
        } finally {
            store.start("cluster", "destroy", "--yes").process().waitFor();
        }
        restore(base);
    }

    private static void openTheConsole(String startOutput) throws IOException {
        String url = startOutput.replaceFirst("(?s).*\nconsole +(\\S+).*", "$1");
        try (InputStream page = URI.create(url).toURL().openStream()) {
            assertThat(page).asString(StandardCharsets.UTF_8).contains("<store-app");
        }
    }

    private static void killTheLeaderUnderAWatch(Shell store) throws IOException, InterruptedException {
        try (Shell.Job watch = store.start("watch", "greeting", "--snapshot")) {
            awaitOutput(watch, "hello");

            store.run("cluster", "kill", leader(store).replace("node", ""));
            store.run("put", "greeting", "after-failover");

            assertThat(store.run("get", "greeting")).contains("after-failover");
            awaitOutput(watch, "after-failover");
        }
    }

    private void restore(int port) throws IOException, InterruptedException {
        Shell store = new Shell(directory, "127.0.0.1:" + port);
        Files.writeString(directory.resolve("restored.yaml"), """
                cluster: {name: restored}
                node: {name: r1, data: restored}
                client: {listen: "127.0.0.1:%d"}
                raft: {listen: "127.0.0.1:%d"}
                """.formatted(port, port + 1));
        store.run("snapshot", "restore", "backup.snap", "--config", "restored.yaml");
        try (Shell.Job node = store.start("server", "--config", "restored.yaml")) {
            awaitOutput(node, "serves clients");

            assertThat(store.run("get", "greeting")).contains("after-failover");
            store.run("put", "greeting", "after-restore");
        }
    }

    private static String leader(Shell store) throws IOException, InterruptedException {
        String output = store.run("member", "list", "-o", "json");
        // The JVM may print a note about its options first.
        JsonElement list = JsonParser.parseString(output.substring(output.indexOf('{')));
        return list.getAsJsonObject().getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(member -> member.get("role").getAsString().equals("leader"))
                .map(member -> member.get("name").getAsString())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader in " + output));
    }

    private static void awaitOutput(Shell.Job job, String text) throws InterruptedException {
        while (!job.output().contains(text)) {
            boolean exited = job.process().waitFor(20, TimeUnit.MILLISECONDS);
            assertThat(exited).as(job.output()).isFalse();
        }
    }

    /** Returns the first of {@link #PORTS} consecutive free ports, in a range that other modules' tests do not use. */
    private static int freePorts() {
        return IntStream.iterate(30_000, base -> base < 31_000, base -> base + PORTS)
                .filter(base -> IntStream.range(base, base + PORTS).allMatch(SmokeIT::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
