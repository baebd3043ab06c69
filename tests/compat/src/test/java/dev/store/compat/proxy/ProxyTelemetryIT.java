package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import com.sun.net.httpserver.HttpServer;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.Port;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsGrpc;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the access logs, traces and metrics of real Envoys. A request passes a gateway, both listeners of the sidecar of {@code cart}, and
 * the sidecar of {@code stock.eu}. The gateway samples half of the requests, and the sidecars start no trace.
 */
@Timeout(600)
class ProxyTelemetryIT {
    private static final int EDGE = Ports.free();
    private static final int STOCK = Ports.free();
    private static final int REDIS = Ports.free();
    private static final int METRICS = Ports.free();

    private static SecuredMesh mesh;
    private static OtlpReceiver collector;
    private static Prometheus prometheus;
    private static HttpServer cartApplication;
    private static EnvoyProcess edge;
    private static EnvoyProcess cart;
    private static EnvoyProcess stock;

    @BeforeAll
    static void start() throws Exception {
        mesh = new SecuredMesh("telemetry");
        Stream.of("front", "cart", "stock.eu").forEach(mesh.cluster()::user);
        collector = new OtlpReceiver(TlsServerCredentials.newBuilder()
                .keyManager(mesh.cluster()
                        .ca()
                        .issue(mesh.directory(), "collector")
                        .toKeyManagerFactory()
                        .getKeyManagers())
                .build());
        prometheus = new Prometheus(mesh);
        int cartIn = Ports.free();
        int cartOut = Ports.free();
        int redisIn = Ports.free();
        cartApplication = forwarder(cartOut);
        mesh.register(SecuredMesh.instance("cart", "1", cartIn));
        mesh.register(SecuredMesh.instance("stock.eu", "1", STOCK)
                .addPorts(Port.newBuilder().setName("redis").setNumber(redisIn)));
        mesh.publish("store.traffic", "cart", "tls: {mode: mutual}");
        mesh.publish("store.traffic", "stock.eu", """
                tls: {mode: mutual}
                authorization: {mode: observe, allow: [{from: [cart], paths: [/items/*]}]}
                subsets: {stable: {version: 1}}
                routes: [{match: {pathPrefix: /items}, target: {subset: stable}}]
                """);
        String otlp = " --otlp https://%s --otlp-ca %s/ca.pem --access-log otlp"
                .formatted(collector.endpoint(), mesh.cluster().certificates());
        String sidecar = "--service %s --app %d --inbound 127.0.0.1:%d --listen 127.0.0.1:%d --trace-ratio 0" + otlp;
        stock = mesh.envoy(
                "stock.eu",
                sidecar.formatted("stock.eu", mesh.backend().port(), STOCK, Ports.free())
                        + " --app tcp://%d --inbound 127.0.0.1:%d --metrics 127.0.0.1:%d --access-log %s/access.log"
                                .formatted(mesh.redis().port(), redisIn, Ports.free(), mesh.directory()));
        cart = mesh.envoy(
                "cart",
                sidecar.formatted("cart", cartApplication.getAddress().getPort(), cartIn, cartOut)
                        + " --tcp %d=telemetry/stock.eu/redis --metrics 127.0.0.1:%d".formatted(REDIS, METRICS));
        edge = mesh.envoy(
                "front",
                "--gateway front --access-log stdout --trace-ratio 0.5 --metrics 127.0.0.1:" + Ports.free() + otlp);
        mesh.publish("store.gateway", "front", """
                listener: {address: 127.0.0.1, port: %d}
                host: {name: "*", route: {target: {service: cart}}}
                """.formatted(EDGE));
        stock.await("Redis", () -> Redis.call(REDIS, "PING").equals("+PONG"));
        edge.await("the chain", () -> get("/") == 200);
    }

    /** An application that calls {@code stock.eu} through its sidecar, and passes the trace context on. */
    private static HttpServer forwarder(int sidecar) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().toString();
            int status = RawHttp.get(
                            sidecar,
                            "stock.eu",
                            path,
                            "traceparent",
                            exchange.getRequestHeaders().getFirst("traceparent"),
                            "x-status",
                            path.equals("/fail") ? "500" : "200")
                    .status();
            exchange.sendResponseHeaders(status == 0 ? 502 : status, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @AfterEach
    void nothingWasRejected() {
        Stream.of(edge, cart, stock).forEach(EnvoyProcess::assertNothingRejected);
    }

    @AfterAll
    static void stop() {
        mesh.close();
        collector.close();
        prometheus.close();
        cartApplication.stop(0);
    }

    private static int get(String path, String... headers) {
        return RawHttp.get(EDGE, "shop.test", path, headers).status();
    }

    private static String logFile() {
        try {
            return Files.readString(mesh.directory().resolve("access.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the JSON line that contains a text. */
    private static Map<String, Object> line(Supplier<String> log, String text) {
        String line = Await.value(
                Duration.ofMinutes(1),
                "a line with " + text,
                () -> log.get()
                        .lines()
                        .filter(each -> each.contains(text) && each.endsWith("}"))
                        .findFirst());
        return new Gson().fromJson(line, new TypeToken<Map<String, Object>>() {});
    }

    private static List<Map<String, String>> records(String field, String value) {
        return collector.logs().stream()
                .filter(entry -> value.equals(entry.get(field)))
                .toList();
    }

    @Test
    void everyHopLogsARequestUnderOneTraceId() {
        assertThat(get(
                        "/items/logged?token=secret",
                        "user-agent",
                        "a \"quoted\" %AGENT%",
                        "x-envoy-original-path",
                        "/forged"))
                .isEqualTo(200);

        Map<String, Object> first = line(edge::log, "/items/logged");
        String trace = String.valueOf(first.get("trace_id"));
        assertThat(trace).matches("[0-9a-f]{32}");
        assertThat(first)
                .containsEntry("path", "/items/logged")
                .containsEntry("status", 200.0)
                .containsEntry("client", "127.0.0.1")
                .containsEntry("user_agent", "a \"quoted\" %AGENT%");
        assertThat(line(ProxyTelemetryIT::logFile, trace))
                .containsEntry("caller", "cart")
                .containsEntry("observed", "allowed");
        edge.await("four OTLP records", () -> records("trace_id", trace).size() == 4);
        assertThat(records("trace_id", trace))
                .map(entry -> entry.get("service") + " " + entry.get("listener"))
                .containsExactlyInAnyOrder("front gateway", "cart inbound", "cart outbound", "stock.eu inbound");
    }

    @Test
    void observeModeLogsTheRequestsAndConnectionsThatItWouldDeny() {
        assertThat(get("/admin")).isEqualTo(200);

        assertThat(line(ProxyTelemetryIT::logFile, "/admin")).containsEntry("observed", "denied");
        assertThat(line(ProxyTelemetryIT::logFile, "\"bytes_sent\":7,"))
                .containsEntry("protocol", "TCP")
                .containsEntry("caller", "cart")
                .containsEntry("observed", "denied");
        cart.await(
                "the caller's record",
                () -> records("protocol", "TCP").stream()
                        .anyMatch(entry -> "telemetry/stock.eu/redis".equals(entry.get("target"))));
    }

    @Test
    void theGatewaySamplesRequestsAndTheSidecarsContinueTheirTraces() {
        int requests = 60;
        for (int i = 0; i < requests; i++) {
            assertThat(get("/traced?token=private", "x-client-trace-id", "1")).isEqualTo(200);
        }
        edge.await(
                "the spans of later requests",
                () -> get("/later") == 200 && !roots("/later").isEmpty());

        assertThat(roots("/traced")).hasSizeBetween(5, requests - 5);
        for (OtlpReceiver.Span root : roots("/traced")) {
            edge.await("a whole trace", () -> chain(root).size() == 5);
            assertThat(chain(root)).containsExactly("front", "front", "cart", "cart", "stock.eu");
        }
        assertThat(collector.spans())
                .noneMatch(span -> span.attributes().toString().contains("private"));
    }

    private static List<OtlpReceiver.Span> roots(String path) {
        return collector.spans().stream()
                .filter(span -> span.parent().isEmpty()
                        && span.attributes().getOrDefault("http.url", "").endsWith(path))
                .toList();
    }

    /** The services of a span and of its descendants. */
    private static List<String> chain(OtlpReceiver.Span span) {
        return Stream.concat(
                        Stream.of(span.service()),
                        collector.trace(span.trace()).stream()
                                .filter(child -> child.parent().equals(span.id()))
                                .flatMap(child -> chain(child).stream()))
                .toList();
    }

    @Test
    void everyQueryOfTheDashboardHasAValueForAService() throws IOException {
        List<String> queries = Pattern.compile("\"expr\": \"(.*)\"|\"query_result\\((.*)\\)\"")
                .matcher(Files.readString(Prometheus.DEPLOY.resolve("grafana/services.json")))
                .results()
                .map(found -> Objects.requireNonNullElse(found.group(1), found.group(2))
                        .replace("\\\"", "\"")
                        .replace("$namespace", "telemetry")
                        .replace("$service", "stock[.]eu")
                        .replace("$__rate_interval", "1m"))
                .toList();

        assertThat(queries).hasSizeGreaterThan(10);
        for (String query : queries) {
            cart.await(query, () -> {
                Stream.of("/items/1", "/ok", "/fail").forEach(ProxyTelemetryIT::get);
                assertThat(RawHttp.get(STOCK, "stock.eu", "/").status()).isEqualTo(403);
                assertThat(Redis.call(REDIS, "PING")).isEqualTo("+PONG");
                return prometheus.query(query).stream().anyMatch(value -> value > 0);
            });
        }
        cart.await("three targets", () -> prometheus.query("up").equals(List.of(1.0, 1.0, 1.0)));
        assertThat(prometheus.query("envoy_cluster_upstream_rq_total{service='front', target_service='cart'}"))
                .hasSize(1);
    }

    @Test
    void aDumpShowsTheTelemetryOfAListener() {
        XdsDumpResponse dump = XdsGrpc.newBlockingStub(mesh.cluster().channel())
                .dump(XdsDumpRequest.newBuilder()
                        .setNode("stock.eu-1")
                        .setKind("listeners")
                        .build());

        assertThat(dump.toString()).contains("access.log", "sampling_percentage", "resource_attributes");
    }

    @Test
    void theMetricsPortServesNothingElse() {
        assertThat(RawHttp.get(METRICS, "any", "/metrics").status()).isEqualTo(200);
        assertThat(List.of("/", "/config_dump", "/stats", "/metrics/../config_dump", "/metrics?filter=a"))
                .map(path -> RawHttp.get(METRICS, "any", path).status())
                .containsOnly(404);
        assertThat(RawHttp.send(METRICS, "POST /metrics HTTP/1.1", Map.of("host", "any"), new byte[0])
                        .status())
                .isEqualTo(404);
    }

    @Test
    void theListOfTargetsNeedsPermission() throws Exception {
        HttpRequest anonymous = HttpRequest.newBuilder(
                        URI.create("https://" + mesh.cluster().endpoint() + "/sd/prometheus/proxies"))
                .build();
        HttpClient client = HttpClient.newBuilder()
                .sslContext(mesh.cluster().ca().context(null))
                .build();

        assertThat(client.send(anonymous, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void aLogFileThatCannotBeOpenedIsReported() {
        String flags = "--listen 127.0.0.1:%d --access-log %s/missing/a.log".formatted(Ports.free(), mesh.directory());
        ListXdsClientsRequest refused =
                ListXdsClientsRequest.newBuilder().setRefused(true).build();

        try (EnvoyProcess envoy = mesh.envoy("cart", flags)) {
            envoy.await(
                    "the rejection",
                    () -> XdsGrpc.newBlockingStub(mesh.cluster().channel())
                            .listClients(refused)
                            .toString()
                            .contains("missing/a.log"));
        }
    }
}
