package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.DescribedCall;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests canary releases of traffic policies, as seen by the Java client and by {@code explain}. */
@Timeout(120)
class CanaryPolicyTest {
    private static final String ENTRY = "store.traffic/shop";

    @TempDir
    Path directory;

    private TestCluster cluster;
    private StoreClient early;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        early = StoreClient.builder()
                .endpoints(cluster.node(0).clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .caller("one", Map.of("track", "early"))
                .build();
    }

    @AfterEach
    void stop() {
        early.close();
        cluster.close();
    }

    private static Draft toVersion(int version) {
        return Draft.of(ENTRY, "{subsets: {it: {version: " + version + "}}, routes: [{target: {subset: it}}]}")
                .as(ConfigFormat.YAML);
    }

    private void register(int version) {
        var _ = cluster.node(0)
                .discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService("shop")
                                .setNode("n")
                                .setId("v" + version)
                                .setVersion("" + version)
                                .setAddress("127.0.0.1")
                                .addPorts(Port.newBuilder().setNumber(8000 + version)))
                        .build());
    }

    private static void awaitCalls(ServiceBalancer by, String version) {
        TestCluster.await(
                "calls go to version " + version,
                () -> by.pick(DescribedCall.of("GET", "/")).instance().version().equals(version));
    }

    private TrafficExplainResponse explained(String caller) {
        return TrafficGrpc.newBlockingStub(cluster.node(0).channel())
                .explain(TrafficExplainRequest.newBuilder()
                        .setService("shop")
                        .setCaller(ConfigInstance.newBuilder().setId(caller))
                        .build());
    }

    @Test
    void selectedCallersUseTheCanaryAndAllDoAfterPromotion() {
        register(1);
        register(2);
        early.config().publish(toVersion(1)).join();
        try (ServiceBalancer shop = early.services().balancer("shop", BalancerOptions.DEFAULT)) {
            shop.ready().join();

            early.config()
                    .startGray(toVersion(2), GrayRule.label("track", "early"))
                    .join();
            awaitCalls(shop, "2");
            assertThat(explained("other").getVersion()).isEqualTo(1);

            early.config().abortGray(ENTRY).join();
            awaitCalls(shop, "1");

            early.config().startGray(toVersion(2), GrayRule.instances("other")).join();
            early.config().promoteGray(ENTRY).join();
            awaitCalls(shop, "2");
            assertThat(explained("anybody").getVersion()).isEqualTo(3);
        }
    }

    @Test
    void aCanaryWithoutAStableVersionSurvivesARestart() throws IOException {
        early.config().startGray(toVersion(2), GrayRule.instances("one")).join();

        cluster.node(0).stop();
        cluster.restart(cluster.node(0));
        cluster.awaitReady();
        TestCluster.awaitServed("the views are loaded", () -> explained("one"));

        assertThat(explained("one").getNotesList())
                .contains("version 1 is in a canary release, which selects this caller");
        assertThat(explained("other").getVersion()).isZero();
    }

    @Test
    void anOversizedCallerDescriptionIsRejected() {
        assertThatThrownBy(() -> explained("x".repeat(2_000)))
                .hasMessageContaining("2003 bytes (expected: at most 1024)");
        assertThatThrownBy(() -> StoreClient.builder().caller("x".repeat(2_000), Map.of()))
                .hasMessageContaining("2003 bytes");
    }
}
