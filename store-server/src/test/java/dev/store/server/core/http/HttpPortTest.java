package dev.store.server.core.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.grpc.GrpcPort;
import dev.store.server.core.transport.HandoverPort;
import dev.store.server.settings.ClientSettings;
import dev.store.server.settings.Endpoint;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the routing, limits and connection hand-over of the HTTP server. */
@Timeout(60)
@Isolated("fills a memory budget of the process")
class HttpPortTest {
    private static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

    private final HttpClient client = HttpClient.newHttpClient();
    private final EventLoops loops = new EventLoops();
    private HttpPort routes;
    private LazyHttpServer server;
    private HandoverPort port;

    @BeforeEach
    void start() throws IOException {
        ClientSettings settings = new ClientSettings(
                ANY, ANY, 10, 10, Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5));
        routes = new HttpPort(new GrpcPort(settings, loops.group(), 1 << 20, Authorizer.open()), () -> false)
                .add((routes, store) -> routes.add(
                                "/ping",
                                (context, request) -> HttpResponse.of(HttpStatus.OK, MediaType.PLAIN_TEXT, "pong"))
                        .add(
                                "/length",
                                (context, request) -> HttpResponse.of(request.aggregate()
                                        .thenApply(whole ->
                                                HttpResponse.of(whole.content().length() + " bytes"))))
                        .add("/who", (context, request) -> HttpResponse.of(store.clientAddress(context) + ";")));
        server = new LazyHttpServer(routes);
        port = HandoverPort.open(ANY, null, server.handover(), loops.group());
    }

    @AfterEach
    void stop() {
        port.close();
        server.close();
        loops.close();
    }

    private java.net.http.HttpResponse<String> get(String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path));
        return client.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    @Test
    void anAdapterGetsTheCommonHeaders() throws Exception {
        var response = get("/ping");

        assertThat(response.body()).isEqualTo("pong");
        assertThat(response.headers().firstValue("x-content-type-options")).hasValue("nosniff");
    }

    @Test
    void aNodeThatIsNotReadySaysSo() throws Exception {
        var response = get("/health");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).isEqualTo("{\"health\":\"false\"}");
    }

    @Test
    void anUnknownPathListsTheRoutes() throws Exception {
        var response = get("/pong");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("path: /pong (expected: one of /health, /ping, /length, /who)");
        assertThat(response.headers().firstValue("x-content-type-options")).hasValue("nosniff");
    }

    @Test
    void webPagesAreRejectedOnDefaultPorts() throws Exception {
        var response = get("/ping", "Origin", "https://shop.example");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("https://shop.example").doesNotContain("pong");
    }

    /** Sends the whole request before it reads, as most clients do. */
    private String post(String path, String length, byte[] body) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            OutputStream out = socket.getOutputStream();
            out.write(("POST " + path + " HTTP/1.1\r\nHost: store\r\n" + length + "\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(body);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aConnectionIsHandedOverWithItsAddressAndAllThatItHasSent() throws IOException {
        String request = "GET /who HTTP/1.1\r\nHost: store\r\n";
        for (int i = 0; i < 100; i++) {
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), port.port(), InetAddress.getByName("127.0.0.7"), 0)) {
                socket.getOutputStream()
                        .write((request + "\r\n" + request + "Connection: close\r\n\r\n")
                                .getBytes(StandardCharsets.US_ASCII));

                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .containsSubsequence("127.0.0.7;", "127.0.0.7;");
            }
        }
    }

    @Test
    void theSocketThatArmeriaNeedsServesNoRequest() throws IOException {
        try (HttpServer behind = routes.startForHandover();
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), behind.port())) {
            assertThat(((InetSocketAddress) behind.listener().localAddress()).getAddress())
                    .matches(InetAddress::isLoopbackAddress);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aConnectionAfterShutdownIsClosed() throws Exception {
        assertThat(get("/ping").body()).isEqualTo("pong");
        server.close();

        assertThat(post("/ping", "Content-Length: 0", new byte[0])).isEmpty();
    }

    @Test
    void bodiesThatArriveSlowlyAreBoundedTogether() throws Exception {
        byte[] body = new byte[1 << 20];
        String length = "Content-Length: " + body.length;
        List<Socket> slow = new ArrayList<>();
        try {
            for (long held = body.length; held <= RequestMemory.MAX_BYTES; held += body.length) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
                slow.add(socket);
                socket.getOutputStream()
                        .write("POST /length HTTP/1.1\r\nHost: store\r\nContent-Length: 4000000\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                socket.getOutputStream().write(body);
            }
            TestCluster.await("all of it", () -> RequestMemory.heldBytes() >= (long) slow.size() * body.length);

            assertThat(post("/length", length, body)).startsWith("HTTP/1.1 429").contains("requests in flight");
            assertThat(post("/length", "Content-Length: 2", new byte[2])).endsWith("2 bytes");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }

        TestCluster.await("the memory", () -> RequestMemory.heldBytes() < body.length);
        assertThat(post("/length", length, body)).endsWith(body.length + " bytes");
    }

    @Test
    void anOversizedChunkedRequestGets413() throws Exception {
        int bytes = (4 << 20) + 1;
        byte[] chunk = (Integer.toHexString(bytes) + "\r\n" + "x".repeat(bytes)).getBytes(StandardCharsets.US_ASCII);

        assertThat(post("/length", "Transfer-Encoding: chunked", chunk)).startsWith("HTTP/1.1 413");
    }

    @Test
    void anOversizedRequestGets413() throws Exception {
        byte[] body = new byte[20 << 20];

        for (String path : List.of("/ping", "/pong")) {
            assertThat(post(path, "Content-Length: " + body.length, body))
                    .startsWith("HTTP/1.1 413")
                    .contains("request: 20971520 bytes (expected: at most 4194304)");
        }
    }
}
