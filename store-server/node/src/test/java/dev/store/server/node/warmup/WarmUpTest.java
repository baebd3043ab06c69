package dev.store.server.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.raft.ReplicaInfo;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warm-up of the request path. */
@Timeout(120)
class WarmUpTest {
    private static final int ROUNDS = 6;

    @TempDir
    Path directory;

    @Test
    void itGoesThroughTheLogAndLeavesNoTraceInDataOrCallMetrics() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            Node node = cluster.node(0);
            assertWarmsUp(node);

            try (InputStream metrics = URI.create("http://" + node.clientEndpoint() + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("store_calls_total")
                        .doesNotContain("warm-up", "\"Put\"", "\"Register\"", "\"Subscribe\"", "\"Check\"");
            }
        }
    }

    @Test
    void itWorksWithTlsAndAccessControlAndIsNotAudited() throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("n1", "CN=n1", List.of("n1.member.store"));
        Path audit = directory.resolve("audit.json");
        Map<String, String> settings = new HashMap<>(ca.settings("n1", "prefer"));
        settings.putAll(Map.of("audit.file", audit.toString(), "audit.changes", "true"));
        try (TestCluster cluster = TestCluster.start(directory.resolve("data"), 1, settings)) {
            cluster.node(0)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("audited")))
                            .build());
            TestCluster.await("the audit log", () -> audit.toFile().length() > 0);
            TestAccessControl.enforce(cluster.node(0));
            assertWarmsUp(cluster.node(0));
        }
        assertThat(audit).content().isNotEmpty().doesNotContain("warm-up", "denied");
    }

    @Test
    void itDoesNotRunOnABusyNode() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            Node node = cluster.node(0);
            List<Iterator<WatchServicesResponse>> watches = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                watches.add(DiscoveryGrpc.newBlockingStub(node.channel())
                        .watchServices(WatchServicesRequest.newBuilder()
                                .setService("s")
                                .build()));
                watches.get(i).next();
            }

            assertThat(new WarmUp(TestProduct.PRODUCT, node.server()).run(ROUNDS))
                    .isZero();
        }
    }

    @Test
    void itWaitsWhileConnectionsDo() throws Exception {
        String endpoint = "127.0.0.1:" + TestCluster.freePort();
        Map<String, String> flags = Map.of(
                "node.data",
                directory.toString(),
                "client.listen",
                endpoint,
                "raft.listen",
                "127.0.0.1:" + TestCluster.freePort(),
                "http.listen",
                "",
                "dns.listen",
                "");
        try (StoreServer server = TestProduct.start(flags, (reason, cause) -> {})) {
            TestCluster.await("the node", () -> server.replica().info().ready());
            AtomicInteger polls = new AtomicInteger();
            WarmUp warmUp = new WarmUp(TestProduct.PRODUCT, server, () -> {
                if (polls.incrementAndGet() == 3) {
                    Thread.currentThread().interrupt();
                }
                return polls.get() <= 3;
            });

            assertThatThrownBy(() -> warmUp.run(ROUNDS)).isInstanceOf(InterruptedException.class);

            assertThat(warmUp.run(0)).as("rounds so far").isZero();
            assertThat(warmUp.run(ROUNDS)).isGreaterThanOrEqualTo(ROUNDS);
        }
    }

    private static void assertWarmsUp(Node node) throws IOException, InterruptedException {
        ReplicaInfo before = node.server().replica().info();

        assertThat(new WarmUp(TestProduct.PRODUCT, node.server()).run(ROUNDS)).isGreaterThanOrEqualTo(ROUNDS);

        TestCluster.await(
                "an entry for each round",
                () -> node.server().replica().info().appliedIndex() >= before.appliedIndex() + ROUNDS);
        assertThat(node.revision()).isEqualTo(before.revision());
    }
}
