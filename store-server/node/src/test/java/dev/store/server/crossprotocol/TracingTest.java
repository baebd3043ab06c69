package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.server.crossprotocol.FakeCollector.Received;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the spans that a collector receives from a cluster. */
class TracingTest {
    private static final String APPLICATION = "00f067aa0ba902b7";

    @TempDir
    static Path directory;

    private static FakeCollector collector;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        collector = new FakeCollector();
        Path headers = Files.writeString(directory.resolve("headers"), "Authorization: Bearer sesame\n");
        cluster = TestCluster.start(
                directory.resolve("cluster"),
                3,
                Map.of(
                        "tracing.endpoint",
                        collector.endpoint() + "/",
                        "tracing.share",
                        "0",
                        "tracing.headers",
                        headers.toString()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        collector.close();
    }

    private static String parent(String trace, boolean sampled) {
        return "00-" + trace + "-" + APPLICATION + (sampled ? "-01" : "-00");
    }

    private static Received named(List<Received> spans, String name) {
        return spans.stream()
                .filter(span -> span.span().getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not among " + spans));
    }

    private static List<Received> spans(String trace, int count) {
        TestCluster.await("spans", () -> collector.of(trace).size() >= count);
        return collector.of(trace);
    }

    private static void put(String traceparent) throws Exception {
        try (StoreClient client = StoreClient.builder()
                .endpoints(cluster.follower().clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .traceContext(() -> Map.of("traceparent", traceparent, "tracestate", "shop=a"))
                .build()) {
            client.kv().put("k", "v").get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void aPutShowsWhereItsTimeWentOnWhichMember() throws Exception {
        String trace = "4bf92f3577b34da6a3ce929d0e0e4736";

        put(parent(trace, true));

        List<Received> spans = spans(trace, 4);
        Received call = named(spans, "store.v1.KV/Put");
        assertThat(call.parent()).isEqualTo(APPLICATION);
        assertThat(call.member()).isEqualTo(cluster.follower().name());
        assertThat(call.span().getTraceState()).isEqualTo("shop=a");
        List<Received> parts =
                List.of(named(spans, "wait for the log"), named(spans, "log and majority"), named(spans, "apply"));
        assertThat(parts).allSatisfy(part -> {
            assertThat(part.parent()).isEqualTo(call.id());
            assertThat(part.member()).isEqualTo(cluster.leader().name());
        });
        assertThat(parts.get(1).span().getStartTimeUnixNano())
                .isEqualTo(parts.get(0).span().getEndTimeUnixNano());
        assertThat(collector.authorizations).containsExactly("Bearer sesame");
    }

    @Test
    void anHttpRequestIsTheParentOfItsGrpcCalls() throws Exception {
        String trace = "5bf92f3577b34da6a3ce929d0e0e4736";

        HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(
                                        URI.create("http://" + cluster.leader().clientEndpoint() + "/v1/kv/a/b"))
                                .header("traceparent", parent(trace, true))
                                .PUT(BodyPublishers.ofString("v"))
                                .build(),
                        BodyHandlers.ofString());

        List<Received> spans = spans(trace, 5);
        Received request = named(spans, "PUT /v1/*");
        assertThat(request.parent()).isEqualTo(APPLICATION);
        assertThat(named(spans, "store.v1.KV/Txn").parent()).isEqualTo(request.id());
        assertThat(named(spans, "apply").trace()).isEqualTo(trace);
    }

    @Test
    void anUnsampledCallIsNotTraced() throws Exception {
        String quiet = "6bf92f3577b34da6a3ce929d0e0e4736";
        String after = "7bf92f3577b34da6a3ce929d0e0e4736";

        put(parent(quiet, false));
        put("not a traceparent");
        put(parent(after, true));

        spans(after, 4);
        assertThat(collector.of(quiet)).isEmpty();
    }
}
