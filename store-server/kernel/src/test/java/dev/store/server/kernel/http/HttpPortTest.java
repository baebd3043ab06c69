package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.Flags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the routing, limits and connection hand-over of the HTTP server. */
class HttpPortTest extends HttpPortFixture {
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

    @Test
    void requestsAreNotKeptInRouteCaches() {
        assertThat(Flags.routeCacheSpec()).isNull();
        assertThat(Flags.routeDecoratorCacheSpec()).isNull();
    }
}
