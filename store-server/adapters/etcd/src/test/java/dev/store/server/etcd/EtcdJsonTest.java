package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests etcd's JSON gateway on the HTTP port of a node. */
@Timeout(120)
class EtcdJsonTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The limit of calls on one connection to the gRPC port. It must not apply to all HTTP callers together. */
    private static final int CALLS = 3;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private TestCluster cluster;
    private String store;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(
                directory, 1, Map.of("http.listen", "127.0.0.1:0", "client.max-calls-per-connection", CALLS + ""));
        store = "http://127.0.0.1:" + cluster.node(0).server().httpPort();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String key(String text) {
        return "\"" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "\"";
    }

    private HttpResponse<String> post(String base, String path, String body) throws Exception {
        return client.send(request(base, path, body), BodyHandlers.ofString());
    }

    private static HttpRequest request(String base, String path, String body) {
        return HttpRequest.newBuilder(URI.create(base + path))
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    @Test
    void aKeyIsPutAndRead() throws Exception {
        assertThat(post(store, "/v3/kv/put", "{\"key\":" + key("foo") + ",\"value\":" + key("bar") + "}")
                        .statusCode())
                .isEqualTo(200);

        HttpResponse<String> read = post(store, "/v3/kv/range", "{\"key\":" + key("foo") + "}");

        JsonNode response = JSON.readTree(read.body());
        assertThat(read.headers().firstValue("content-type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("application/json"));
        assertThat(response.get("kvs").toString())
                .isEqualTo("[{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\",\"version\":\"1\","
                        + "\"value\":\"YmFy\"}]");
        assertThat(response.get("count").asString()).isEqualTo("1");
        assertThat(response.get("header").get("revision").asString()).isEqualTo("2");
        assertThat(etcd().kv().range(EtcdStubs.rangeOf("foo").build()).getCount())
                .isEqualTo(1);
    }

    private EtcdStubs etcd() {
        return new EtcdStubs(cluster.node(0).channel());
    }

    private static void awaitTrue(BooleanSupplier condition) {
        long deadline = System.nanoTime() + 30_000_000_000L;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("waited 30 s").isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void aWatchWritesALinePerResponseUntilTheClientDisconnects() throws Exception {
        String create = "{\"create_request\":{\"key\":" + key("w") + ",\"prev_kv\":true}}";
        HttpResponse<InputStream> watch =
                client.send(request(store, "/v3/watch", create), BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(watch.body(), StandardCharsets.UTF_8))) {
            assertThat(JSON.readTree(lines.readLine())
                            .get("result")
                            .get("created")
                            .asBoolean())
                    .isTrue();
            etcd().put("w", "1");
            JsonNode first =
                    JSON.readTree(lines.readLine()).get("result").get("events").get(0);
            // Events that are pending together can share one response.
            etcd().put("w", "2");
            JsonNode second =
                    JSON.readTree(lines.readLine()).get("result").get("events").get(0);

            assertThat(first.get("kv").get("value").asString()).isEqualTo("MQ==");
            assertThat(second.get("prev_kv").get("value").asString()).isEqualTo("MQ==");
            assertThat(cluster.node(0).server().replica().watchHub().size()).isPositive();
        }
        awaitTrue(() -> cluster.node(0).server().replica().watchHub().size() == 0);
    }

    @Test
    void openWatchesDoNotUseUpTheCallLimitOfOtherClients() throws Exception {
        List<InputStream> watches = new ArrayList<>();
        for (int i = 0; i <= CALLS; i++) {
            String create = "{\"create_request\":{\"key\":" + key("w" + i) + "}}";
            watches.add(client.send(request(store, "/v3/watch", create), BodyHandlers.ofInputStream())
                    .body());
        }

        assertThat(post(store, "/v3/kv/put", "{\"key\":" + key("w0") + "}").statusCode())
                .isEqualTo(200);

        for (InputStream watch : watches) {
            watch.close();
        }
    }

    @Test
    void aWaiterThatDisconnectsLeavesTheLockQueue() throws Exception {
        assertThat(post(store, "/v3/lock/lock", "{\"name\":" + key("lock") + "}")
                        .statusCode())
                .isEqualTo(200);

        var waiting = client.sendAsync(
                request(store, "/v3/lock/lock", "{\"name\":" + key("lock") + "}"), BodyHandlers.ofString());
        awaitTrue(() -> queue() == 2);
        waiting.cancel(true);

        awaitTrue(() -> queue() == 1);
    }

    private long queue() {
        return etcd().kv().range(EtcdStubs.rangeOf("lock/", "lock0").build()).getCount();
    }

    @Test
    void invalidRequestsGetAnErrorWithTheExpectedForm() throws Exception {
        HttpResponse<String> nowhere = post(store, "/v3/kv/nothing", "{}");
        assertThat(nowhere.statusCode()).isEqualTo(404);
        assertThat(nowhere.body()).contains("/v3/kv/nothing").contains("\"code\":5");

        HttpResponse<String> broken = post(store, "/v3/kv/range", "{\"key\":");
        assertThat(broken.statusCode()).isEqualTo(400);
        assertThat(broken.body()).contains("expected: JSON").contains("\"code\":3");

        HttpResponse<String> notBase64 = post(store, "/v3/kv/range", "{\"key\":\"***\"}");
        assertThat(notBase64.statusCode()).isEqualTo(400);

        HttpResponse<String> large = post(store, "/v3/kv/put", "{\"key\":\"" + "A".repeat(5 << 20) + "\"}");
        assertThat(large.statusCode()).isEqualTo(413);

        assertThat(client.send(
                                HttpRequest.newBuilder(URI.create(store + "/v3/kv/range"))
                                        .build(),
                                BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(405);
    }
}
