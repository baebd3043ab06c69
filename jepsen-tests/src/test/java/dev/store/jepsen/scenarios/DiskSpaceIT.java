package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Node;
import dev.store.harness.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that compaction frees disk space, and that a member rejects writes before its disk is full. */
@Timeout(1_800)
class DiskSpaceIT {
    private static final int KEYS = 50;
    private static final int VERSIONS = 40;
    private static final int VALUE_BYTES = 100_000;
    private static final long MIB = 1 << 20;

    @Test
    @Tag("long")
    void theSpaceOfOverwrittenValuesIsReclaimedAutomatically() {
        try (Cluster cluster = Cluster.start(1, Map.of("history.keep-time", "0s"));
                StoreClient client = StoreClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            Node node = cluster.node("n1");
            long revision = 0;
            Random random = new Random(1);
            for (int version = 0; version < VERSIONS; version++) {
                for (int key = 0; key < KEYS; key++) {
                    revision = client.kv()
                            .put("space/" + key, value(random))
                            .join()
                            .header()
                            .revision();
                }
            }
            long written = (long) KEYS * VERSIONS * VALUE_BYTES;
            report("written " + written / MIB + " MiB", node);
            long before = bytes(node.data().resolve("db"));

            client.kv().compact(revision, true).join();
            report("compacted", node);

            long live = (long) KEYS * VALUE_BYTES;
            Await.until(
                    Await.TIMEOUT,
                    "the database to shrink",
                    () -> bytes(node.data().resolve("db")) < 8 * live);
            report("later", node);
            assertThat(before).as("bytes before").isGreaterThan(written / 2);
        }
    }

    @Test
    void aNearlyFullDiskIsReportedAndRejectsWritesBeforeTheMemberCrashes() {
        assertTrue(SimulatedDisk.unavailableReason().isEmpty(), SimulatedDisk.unavailableReason());
        ClusterSpec spec = new ClusterSpec(1, Map.of(), false, true, false, false, List.of(), null);
        try (Cluster cluster = Cluster.start(spec);
                StoreClient client =
                        StoreClient.builder().endpoints(cluster.endpoints()).build()) {
            Node node = cluster.node("n1");
            client.kv().put("before", "1").join();
            node.disk().fillUntilFree(200 * MIB);

            Await.until(Await.TIMEOUT, "a rejected write", () -> refused(client));
            assertThat(node.client().status().getProblemsList())
                    .anyMatch(problem ->
                            problem.contains("MiB free") && problem.contains("writes that add data are rejected"));
            client.kv().delete("before").join();

            node.disk().free();
            Await.until(Await.TIMEOUT, "room", () -> !refused(client));
            assertThat(node.isRunning()).isTrue();
        }
    }

    private static boolean refused(StoreClient client) {
        try {
            client.kv().put("more", "1").join();
            return false;
        } catch (CompletionException e) {
            assertThat(GrpcErrors.fromGrpc(e).code()).isEqualTo(ErrorCode.NO_SPACE);
            return true;
        }
    }

    private static String value(Random random) {
        StringBuilder text = new StringBuilder(VALUE_BYTES);
        random.ints(VALUE_BYTES, ' ', '~').forEach(c -> text.append((char) c));
        return text.toString();
    }

    private static void report(String what, Node node) {
        System.out.println("disk space, " + what + ": total " + bytes(node.data()) / MIB + " MiB, database "
                + bytes(node.data().resolve("db")) / MIB + " MiB, log "
                + bytes(node.data().resolve("raft")) / MIB + " MiB, snapshots "
                + bytes(node.data().resolve("snapshots")) / MIB + " MiB");
    }

    /** Returns the total size of all files. A file with several hard links counts once, as it does on disk. */
    private static long bytes(Path directory) {
        Set<Object> counted = new HashSet<>();
        long[] bytes = {0};
        try (Stream<Path> files = Files.walk(directory)) {
            files.filter(Files::isRegularFile).forEach(file -> {
                try {
                    Map<String, Object> attributes = Files.readAttributes(file, "unix:ino,size");
                    if (counted.add(attributes.get("ino"))) {
                        bytes[0] += (Long) attributes.get("size");
                    }
                } catch (NoSuchFileException e) {
                    // The file was deleted concurrently.
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes[0];
    }
}
