package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no adapter takes a node that waits to join for an empty cluster. */
class MemberWithoutStateTest {
    @Test
    void everyReadIsRefusedAsNotReady(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.startGrowing(directory, Map.of());
                HttpClient client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            String address = "http://" + cluster.startJoining("new").clientEndpoint();
            for (String path : List.of(
                    "/eureka/apps",
                    "/eureka/apps/delta",
                    "/eureka/apps/A",
                    "/eureka/apps/A/a",
                    "/eureka/instances/a",
                    "/eureka/vips/a",
                    "/v1/catalog/services?stale",
                    "/v1/health/state/critical?stale",
                    "/v1/health/service/a?stale",
                    "/v1/agent/services?stale",
                    "/v1/kv/a?stale",
                    "/spring/a/default")) {
                HttpResponse<String> response = client.send(
                        HttpRequest.newBuilder(URI.create(address + path)).build(),
                        HttpResponse.BodyHandlers.ofString());

                assertThat(response.statusCode()).as(path).isGreaterThanOrEqualTo(500);
                assertThat(response.body()).as(path).contains("waiting to be added");
            }
        }
    }
}
