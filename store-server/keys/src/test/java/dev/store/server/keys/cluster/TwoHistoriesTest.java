package dev.store.server.keys.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that returns after the two others have lost their disks and founded a second cluster. */
@Timeout(180)
@Tag("slow")
class TwoHistoriesTest {
    @TempDir
    Path directory;

    @Test
    void survivorKeepsItsDataAndBothSidesReportTheConflict() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of())) {
            Node survivor = cluster.leader();
            put(survivor, "first");
            List<Node> others = cluster.nodes().stream()
                    .filter(node -> !node.equals(survivor))
                    .toList();
            cluster.nodes().forEach(Node::stop);
            for (Node node : others) {
                Files.move(directory.resolve(node.name()), directory.resolve("lost-" + node.name()));
                cluster.restart(node);
            }
            for (Node node : others) {
                assertThat(node.server().replica().localCalls().status().join().getProblemsList())
                        .as("by default, the empty nodes wait for the survivor")
                        .anyMatch(problem -> problem.contains("founds no cluster until"));
                node.stop();
            }
            for (Node node : others) {
                cluster.restart(node, Map.of("cluster.founding", "majority"));
            }
            put(others.get(0), "second");

            cluster.restart(survivor);
            for (Node node : cluster.nodes()) {
                TestCluster.await(
                        "the report of " + node.name(),
                        () -> node.server()
                                .replica()
                                .localCalls()
                                .status()
                                .join()
                                .getProblemsList()
                                .toString()
                                .contains("belongs to another history of this cluster"));
            }
            put(others.get(0), "third");
            assertThat(readiness(survivor)).contains("[-]history failed", "[-]leader failed");
            assertThat(readiness(others.get(0))).contains("another history");
            assertThat(localValue(survivor)).isEqualTo("first");
            assertThat(localValue(others.get(0))).isEqualTo("third");
            assertThat(cluster.nodes()).allMatch(node -> node.fatal() == null);
        }
    }

    private static void put(Node node, String value) {
        PutRequest put = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFromUtf8(value)))
                .build();
        TestCluster.awaitServed("a put", () -> node.kv().put(put));
        TestCluster.await("the value", () -> localValue(node).equals(value));
    }

    private static String localValue(Node node) {
        ReadOptions local = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .build();
        try (KeyspaceView view =
                node.server().replica().read(local, Duration.ofSeconds(30)).join()) {
            return view.get(ScopedKey.of("", ByteString.copyFromUtf8("k")), 0)
                    .map(found -> found.value().toStringUtf8())
                    .orElse("");
        }
    }

    private static String readiness(Node node) throws IOException, InterruptedException {
        URI address = URI.create("http://" + node.clientEndpoint() + "/readyz?verbose");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString())
                .body();
    }
}
