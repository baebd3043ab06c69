package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that real processes repair damaged files without an operator, and the offline snapshot commands. */
@Timeout(600)
class DamageIT {
    private static final Duration REPAIR = Duration.ofMinutes(2);

    @Test
    void damagedMembersRepairThemselvesAndAStoppedOneIsRescuedWithoutALogin(@TempDir Path directory)
            throws IOException {
        byte[] value = new byte[200_000];
        new Random(Long.getLong("store.seed", 1)).nextBytes(value);
        Files.write(directory.resolve("value"), value);
        try (Cluster cluster = Cluster.start(3, Map.of())) {
            StoreCommand store = cluster.command(directory);
            Node first = cluster.leader();
            Node second = cluster.followers().get(0);
            run(store, 0, "put large --file value");
            run(store, 0, "token create admin --role administrator > token");
            run(store, 0, "access mode enforce" + at(first));
            run(store, 0, "snapshot save good" + at(first));
            assertThat(run(store, 5, "snapshot save none --from-data " + first.data()))
                    .contains("running member");

            flip(first.data().resolve("db"), ".*sst");
            run(store, 0, "snapshot save next" + at(first) + "," + second.clientEndpoint());
            run(store, 0, "snapshot verify next");
            awaitRepair(first);
            assertThat(run(store, 0, "status" + at(first))).contains("was repaired after damage");

            String revision = run(store, 0, "put last write" + at(second)).strip();
            run(store, 0, "get last" + at(second));
            cluster.nodes().forEach(Node::kill);
            run(store, 0, "snapshot save rescued --from-data " + second.data());
            assertThat(run(store, 0, "snapshot verify rescued")).contains(revision + ",");
            assertThat(run(store, 1, "snapshot verify value -o json")).contains("SNAPSHOT_DAMAGED");

            // The restarted members must authenticate the damaged one by calling it back, although it cannot start.
            flip(second.data().resolve("raft"), "log_.*");
            cluster.nodes().stream().filter(node -> node != second).forEach(Node::start);
            Await.until(
                    REPAIR,
                    "a healthy majority",
                    () -> store.shell("bin/store get last" + at(first)).exitCode() == 0);
            second.start();
            awaitRepair(second);
            assertThat(run(store, 0, "get last" + at(second))).isEqualTo("write\n");
        }
    }

    private static String at(Node node) {
        return " --timeout 60s --token \"$(cat token)\" --endpoints " + node.clientEndpoint();
    }

    private static String run(StoreCommand store, int exitCode, String command) {
        StoreCommand.Result result = store.shell("bin/store " + command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static void awaitRepair(Node node) {
        Await.until(REPAIR, node + " to repair itself", () -> node.logTail(500).contains(" was repaired"));
        assertThat(node.data().resolve("damaged/REASON")).exists();
    }

    /** Flips a bit of the large value in each file that holds it. */
    private static void flip(Path directory, String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path path : files.toList()) {
                if (path.getFileName().toString().matches(name) && Files.size(path) > 200_000) {
                    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                        file.seek(100_000);
                        int old = file.read();
                        file.seek(100_000);
                        file.write(old ^ 1);
                    }
                }
            }
        }
    }
}
