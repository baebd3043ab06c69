package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the setting that names the Consul datacenter. */
@Tag("slow")
class ConsulDatacenterTest {
    @Test
    void aNamedDatacenterIsShownAndOthersAreRefused(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("consul.datacenter", "eu-1"))) {
            ConsulClient consul = new ConsulClient(cluster.node(0).server().clientPort());
            assertThat(consul.put("agent/service/register?dc=eu-1", "{\"Name\":\"web\"}")
                            .status())
                    .isEqualTo(200);

            for (String path : List.of(
                    "catalog/datacenters",
                    "agent/self",
                    "agent/members",
                    "agent/services",
                    "catalog/nodes",
                    "catalog/service/web",
                    "health/service/web")) {
                assertThat(consul.get(path).body())
                        .as(path)
                        .contains("\"eu-1\"")
                        .doesNotContain("\"dc1\"");
            }
            assertThat(consul.put("kv/a?dc=dc1", "1").body()).startsWith("No path to datacenter: dc");
            assertThat(consul.get("kv/a").status()).isEqualTo(404);
        }
    }
}
