package dev.store.server.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reads of a member that no longer hears from the leader. */
@Tag("slow")
class CutOffMemberTest {
    @Test
    void onlyAStaleReadReturnsOldDataAndItReportsTheLostContact(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.startBehindProxies(directory, 3)) {
            TestCluster.Node follower = cluster.follower();
            ConsulClient leader = new ConsulClient(cluster.leader().server().clientPort());
            ConsulClient behind = new ConsulClient(follower.server().clientPort());
            leader.put("kv/k", "old");
            assertThat(behind.get("kv/k?raw").body()).isEqualTo("old");
            assertThat(behind.get("kv/k?stale&max_stale=1ms").header("X-Consul-LastContact"))
                    .isEqualTo("0");

            cluster.cutOff(follower, true);
            assertThat(leader.put("kv/k", "new").body()).contains("true");
            long index = leader.get("kv/k").index();
            List<CompletableFuture<Response>> blocking =
                    List.of(behind.getAsync("kv/k?raw&index=1"), behind.getAsync("kv/k?raw&wait=10ms&index=" + index));

            assertThat(behind.get("kv/k?raw&stale").body()).isEqualTo("old");
            TestCluster.await("the report of the lost contact", () -> {
                Response stale = behind.get("kv/k?raw&stale");
                return stale.header("X-Consul-KnownLeader").equals("false")
                        && Long.parseLong(stale.header("X-Consul-LastContact")) >= 100;
            });
            assertThat(leader.get("kv/k?stale").header("X-Consul-LastContact")).isEqualTo("0");

            assertThat(behind.get("event/list?index=1&wait=10ms").status()).isEqualTo(200);

            cluster.cutOff(follower, false);
            assertThat(blocking)
                    .allSatisfy(query -> assertThat(query.join())
                            .matches(response ->
                                    response.status() == 500 || response.body().equals("new")));
            TestCluster.await(
                    "the report of the new contact",
                    () -> behind.get("kv/k?stale")
                            .header("X-Consul-KnownLeader")
                            .equals("true"));
        }
    }
}
