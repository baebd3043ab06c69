package dev.store.server.keys.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster started on copied data directories stays separate from the original. */
@Timeout(120)
@Tag("slow")
class CopiedClusterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("greeting");

    @TempDir
    Path directory;

    @Test
    void aCopyNeverWritesToItsOriginal() throws IOException {
        try (TestCluster original = TestCluster.start(directory.resolve("original"), 2, Map.of())) {
            put(original.node(0), "original");
            original.nodes().forEach(Node::stop);
            try (TestCluster copy = original.copy(directory.resolve("copy"))) {
                original.restart(original.node(0));
                original.restart(original.node(1));
                original.awaitReady();

                for (Node node : copy.nodes()) {
                    assertThatThrownBy(() -> copy.restart(node))
                            .hasMessageContaining("is already running at "
                                    + original.named(node.name()).clientEndpoint())
                            .hasMessageContaining("one of the two directories is a copy");
                }

                original.nodes().forEach(Node::stop);
                copy.restart(copy.node(0));
                copy.restart(copy.node(1));
                copy.awaitReady();
                original.restart(original.node(0));
                original.restart(original.node(1));
                original.awaitReady();
                for (Node node : copy.nodes()) {
                    assertThat(get(node)).isNotEqualTo("");
                    put(node, "written to the copy's " + node.name());
                }
                for (Node node : original.nodes()) {
                    assertThat(get(node)).isEqualTo("original");
                    assertThat(node.fatal()).isNull();
                }
            }
        }
    }

    private static void put(Node node, String value) {
        node.kv()
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)))
                        .build());
    }

    private static String get(Node node) {
        return node.kv()
                .get(GetRequest.newBuilder().setKey(KEY).build())
                .getEntry()
                .getValue()
                .toStringUtf8();
    }
}
