package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the order of work on a member whose limit of HTTP requests is filled with blocking queries. */
@Tag("full")
@Timeout(300)
class HttpOverloadTest {
    private static final int LIMIT = 10_000;
    private static final String BLOCKING_QUERY = "GET /v1/event/list?index=1&wait=10m";

    private static final List<String> SUBSCRIPTIONS = List.of(
            "GET /v1/kv/a?index=1",
            "GET /v1/health/service/web?index=1",
            "POST /v3/watch",
            "POST /v3/lock/lock",
            "POST /v3/election/campaign",
            "POST /v3/election/observe",
            "POST /api/v1/watch/watch",
            "POST /api/v1/subscriptions/subscribe",
            "POST /api/v1/config/subscribe",
            "POST /api/v1/discovery/watch-services",
            "POST /api/v1/events/watch",
            "POST /api/v1/traffic/watch",
            "POST /api/v1/locks/lock",
            "POST /api/v1/locks/observe-lock",
            "POST /api/v1/locks/enter-barrier",
            "POST /api/v1/locks/leave-barrier",
            "POST /api/v1/locks/await-latch");

    private static final List<String> OTHERS = List.of(
            "GET /readyz",
            "GET /metrics",
            "GET /v1/kv/a",
            "GET /v1/kv/a?index=0",
            "GET /v1/kv/a?index=nonsense",
            "PUT /v1/kv/a",
            "PUT /v1/kv/a?release=1",
            "PUT /v1/agent/service/register",
            "PUT /v1/agent/check/pass/web",
            "PUT /v1/session/create",
            "PUT /eureka/apps/WEB/1",
            "GET /eureka/nowhere",
            "POST /v3/lease/revoke",
            "POST /v3/kv/put",
            "POST /api/v1/discovery/register",
            "POST /api/v1/locks/unlock");

    @Test
    void blockingQueriesShutOutOnlyNewSubscriptions(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of("http.listen", "127.0.0.1:0"));
                ClientFactory connections = ClientFactory.builder().build()) {
            WebClient http = WebClient.builder(
                            "h2c://127.0.0.1:" + cluster.node(0).server().httpPort())
                    .factory(connections)
                    .responseTimeout(Duration.ZERO)
                    .writeTimeout(Duration.ZERO)
                    .build();
            // The other requests then share this one's connection.
            assertThat(send(http, "GET /readyz").join().status()).isEqualTo(HttpStatus.OK);

            Object first = CompletableFuture.anyOf(Stream.generate(() -> send(http, BLOCKING_QUERY))
                            .limit(LIMIT + 1)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();

            assertThat(((AggregatedHttpResponse) first).status()).isEqualTo(HttpStatus.TOO_MANY_REQUESTS);
            assertThat(SUBSCRIPTIONS).allMatch(route -> isRefused(http, route));
            assertThat(OTHERS).noneMatch(route -> isRefused(http, route));
        }
    }

    private static boolean isRefused(WebClient http, String route) {
        return send(http, route).join().status().equals(HttpStatus.TOO_MANY_REQUESTS);
    }

    private static CompletableFuture<AggregatedHttpResponse> send(WebClient http, String route) {
        String[] parts = route.split(" ", 2);
        HttpMethod method = HttpMethod.valueOf(parts[0]);
        return http.execute(
                        method == HttpMethod.GET
                                ? HttpRequest.of(method, parts[1])
                                : HttpRequest.of(method, parts[1], MediaType.JSON, "{}"))
                .aggregate();
    }
}
