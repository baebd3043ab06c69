package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.server.kernel.memory.ResponseMemory;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the large responses of each HTTP interface count against the response memory budget. */
@Timeout(120)
@Isolated("fills a memory budget of the process")
class LargeHttpResponseMemoryTest {
    private static final ResponseMemory MEMORY = ResponseMemory.ofProcess();

    @TempDir
    static Path directory;

    private static TestCluster cluster;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        cluster = TestCluster.start(directory, 1, Map.of());
        HttpCalls http = new HttpCalls(cluster.node(0).clientEndpoint());
        for (int i = 0; i < 16; i++) {
            http.send("PUT", "/v1/kv/large/" + i, "v".repeat(500_000));
        }
        for (int i = 0; i < 100; i++) {
            http.send(
                    "PUT",
                    "/v1/agent/service/register",
                    "{\"Name\":\"web\",\"ID\":\"" + i + "\",\"Port\":80,\"Meta\":{\"a\":\"" + "m".repeat(500)
                            + "\"},\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\",\"Notes\":\"" + "n".repeat(500)
                            + "\"}}");
        }
        try (StoreClient store = cluster.node(0).connect()) {
            store.config()
                    .publish(Draft.of("spring/shop.properties", "a=" + "c".repeat(100_000))
                            .as(ConfigFormat.PROPERTIES))
                    .join();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private CompletableFuture<HttpResponse<String>> get(String path) {
        URI uri = URI.create("http://" + cluster.node(0).clientEndpoint() + path);
        return client.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"GET /v1/kv/large/?recurse | ''", "POST /v3/kv/range | {\"key\":\"bA==\",\"range_end\":\"bQ==\"}"})
    void aResponseCountsUntilItsClientHasReadItOrDisconnected(String request, String body) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4_096);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), cluster.node(0).server().clientPort()));
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: store\r\nConnection: close\r\nContent-Length: "
                                    + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(100_000)).hasSize(100_000);

            assertThat(MEMORY.heldBytes()).isGreaterThan(10_000_000);
        }
        TestCluster.await("the memory", () -> MEMORY.heldBytes() < 10_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/kv/large/0",
                "/v1/kv/large/1?recurse",
                "/v1/health/service/web",
                "/v1/health/state/any",
                "/v1/agent/services",
                "/eureka/apps",
                "/eureka/apps/WEB",
                "/spring/shop/default",
                "/sd/prometheus"
            })
    void largeResponsesWaitForMemoryAndSmallOnesDoNot(String path) {
        int whole = get(path).join().body().length();
        ResponseMemory.Reservation all = MEMORY.hold(Math.toIntExact(MEMORY.maxBytes()), () -> {});
        List<CompletableFuture<HttpResponse<String>>> waiting;
        try {
            waiting = Stream.generate(() -> get(path)).limit(4).toList();
            TestCluster.await("a request that waits for memory", MEMORY::hasWaiters);

            assertThat(get("/v1/health/service/none").join().statusCode()).isEqualTo(200);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
        } finally {
            MEMORY.release(all);
        }

        for (CompletableFuture<HttpResponse<String>> response : waiting) {
            assertThat(response.join().statusCode()).as(response.join()::body).isEqualTo(200);
            assertThat(response.join().body().length()).isEqualTo(whole);
        }
    }
}
