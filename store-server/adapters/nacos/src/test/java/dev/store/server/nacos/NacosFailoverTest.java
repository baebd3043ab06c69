package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.entry;
import static dev.store.server.nacos.RpcClient.hosts;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ConfigCalls;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that Store's own trouble takes nothing from a client. */
@Tag("slow")
@Timeout(120)
class NacosFailoverTest {
    private static final Map<String, String> SETTINGS = Map.of("nacos.listen", TestCluster.OWN_PORT);
    private static final String INSTANCE = "'ip':'10.0.0.1','port':80";

    @Test
    void writesAndInstancesOutlastTheLeaderAndAMinorityErasesNothing(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 3, SETTINGS)) {
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node survivor = cluster.follower();
            try (RpcClient provider = RpcClient.connect(leader);
                    RpcClient caller = RpcClient.connect(survivor)) {
                provider.register("pay", INSTANCE);
                assertThat(hosts(caller.subscribe("pay"))).hasSize(1);

                CompletableFuture<Void> stopped = CompletableFuture.runAsync(leader::stop, Thread.ofPlatform()::start);
                int writes = 0;
                do {
                    caller.publish("counter", "" + ++writes);
                } while (!stopped.isDone());

                assertThat(ConfigCalls.get(survivor, "g/counter").getVersion()).isEqualTo(writes);
                await("the end of the stream", provider::isEnded);
                assertThat(hosts(caller.list("pay"))).hasSize(1);
                assertThat(caller.awaitList("10.0.0.1:80")).isEmpty();

                cluster.nodes().stream()
                        .filter(node -> !node.equals(leader) && !node.equals(survivor))
                        .forEach(TestCluster.Node::stop);
                await("the loss of the majority", () -> !survivor.ready());
                List<CompletableFuture<JsonNode>> absent = List.of(
                        caller.send("ConfigQuery", entry("missing", "")),
                        caller.send("ServiceQuery", "{'serviceName':'missing'}"),
                        caller.send(
                                "ConfigBatchListen",
                                "{'configListenContexts':[" + entry("missing", "'md5':'1'") + "]}"));
                assertThat(caller.content("counter")).isEqualTo("" + writes);
                assertThat(absent)
                        .allSatisfy(response -> assertThat(
                                        response.join().path("errorCode").asInt())
                                .isEqualTo(500));
            }
        }
    }

    @Test
    @Tag("full")
    void onlyAClientThatIsHeardKeepsItsInstance(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, SETTINGS);
                RpcClient heard = RpcClient.connect(cluster.node(0));
                RpcClient silent = RpcClient.connect(cluster.node(0))) {
            heard.register("heard", INSTANCE);
            silent.register("silent", INSTANCE);
            long registered = DiscoveryCalls.every(cluster.node(0), "heard").getLastChangeRevision();

            await("the detection", () -> heard.ok("HealthCheck", "{}").isObject() && silent.hasPush());
            silent.push("ClientDetection");
            await("the removal", () -> hosts(heard.list("silent")).isEmpty());

            assertThat(DiscoveryCalls.every(cluster.node(0), "heard").getLastChangeRevision())
                    .isEqualTo(registered);
            await("the end of the stream", silent::isEnded);
        }
    }
}
