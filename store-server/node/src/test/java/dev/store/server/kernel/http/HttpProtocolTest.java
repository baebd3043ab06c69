package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests unusual but valid uses of HTTP/1, on the client port and on the HTTP port. */
@Timeout(60)
@Tag("slow")
class HttpProtocolTest {
    private static final String CLOSE = "Connection: close\r\n";

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static SSLContext tls;

    @BeforeAll
    static void start() throws Exception {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("n1", "CN=n1", List.of("n1.member.store"));
        tls = SSLContext.getInstance("TLSv1.3");
        tls.init(null, new TrustManager[] {ca.ca().toTrustManager()}, null);
        Map<String, String> settings = new HashMap<>(ca.settings("n1", "accept"));
        settings.put("http.listen", "127.0.0.1:0");
        cluster = TestCluster.start(directory.resolve("data"), 1, settings);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static List<Integer> ports() {
        return List.of(
                cluster.node(0).server().clientPort(), cluster.node(0).server().httpPort());
    }

    @Test
    void aStalledBodyGetsRequestTimeoutButAWatchStaysOpen() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        String create = "{\"create_request\":{\"key\":\"b3Blbg==\"}}" + " ".repeat(5_000);
        try (Socket watch = send(ports().get(0), request("POST /v3/watch", "", create))) {
            BufferedReader events = lines(watch);
            readUntil(events, "\"created\":true");
            for (int port : ports()) {
                for (String route : List.of("PUT /v1/kv/stalled", "POST /v3/kv/put", "POST /eureka/apps/web")) {
                    String head = route + " HTTP/1.1\r\nHost: store\r\n";
                    stalled.add(send(port, head + "Content-Length: 10\r\n\r\n{"));
                    stalled.add(send(port, head + "Content-Length: 100000\r\n\r\n" + " ".repeat(50_000)));
                    stalled.add(send(port, head + "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n"));
                }
            }

            for (Socket socket : stalled) {
                assertThat(readAll(socket)).startsWith("HTTP/1.1 408");
            }

            TestCluster.await("the memory of the bodies", () -> RequestMemory.heldBytes() < 50_000);
            exchange(ports().get(0), request("PUT /v1/kv/open", CLOSE, "x"));
            readUntil(events, "\"events\"");
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void anHttp10ClientGetsAStreamWithoutChunks(int port) throws IOException {
        String response = exchange(
                port,
                "POST /v3/lease/keepalive HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 8\r\n\r\n{\"ID\":1}");

        assertThat(response)
                .contains("connection: close", "\r\n\r\n{\"result\":")
                .doesNotContain("transfer-encoding")
                .endsWith("}\n");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void aHalfClosedClientGetsAllItsResponses(int port) throws IOException {
        String requests = request("PUT /v1/kv/half", "", "value")
                + request("POST /v3/kv/put", "", "{\"key\":\"aGFsZjI=\"}")
                + request("GET /spring/app/default", "", "")
                + request("GET /eureka/apps", "", "");

        assertThat(halfClosed(port, requests))
                .containsSubsequence("200 OK", "true", "200 OK", "revision", "200 OK", "propertySources", "200 OK")
                .contains("</applications>");
    }

    /** The end of input races with the end of the handshake and with the hand-over, so this is repeated. */
    @ParameterizedTest
    @MethodSource("ports")
    void aClientMayHalfCloseRightAfterItsTlsHandshake(int port) throws IOException {
        for (int i = 0; i < 10; i++) {
            try (Socket socket = tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
                socket.setTcpNoDelay(true);
                socket.getOutputStream()
                        .write(request("PUT /v1/kv/tls", "", "x").getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();

                assertThat(readAll(socket)).startsWith("HTTP/1.1 200").endsWith("true");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("ports")
    void halfClosingEndsAConnectionThatIsEmptyOrHttp2(int port) throws IOException {
        assertThat(halfClosed(port, "")).isEmpty();
        assertThat(halfClosed(port, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).doesNotContain("HTTP/1.1");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void halfClosingEndsAnIncompleteRequestAndAWatch(int port) throws IOException {
        assertThat(halfClosed(port, "PUT /v1/kv/cut HTTP/1.1\r\nHost: store\r\nContent-Length: 9\r\n\r\nabc"))
                .doesNotContain("200 OK");
        assertThat(exchange(port, request("GET /v1/kv/cut", CLOSE, ""))).startsWith("HTTP/1.1 404");
        assertThat(halfClosed(port, request("POST /v3/watch", "", "{\"create_request\":{\"key\":\"YQ==\"}}")))
                .startsWith("HTTP/1.1 ");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void headersMayHaveUpTo64KiB(int port) throws IOException {
        assertThat(exchange(port, request("GET /v1/status/leader", padding(60_000), "")))
                .startsWith("HTTP/1.1 200");
        assertThat(exchange(port, request("GET /health", padding(66_000), ""))).startsWith("HTTP/1.1 431");
    }

    @Test
    void headersOfHttp2AndGrpcHaveTheSameLimit() {
        String padding = "x".repeat(60_000);
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-padding", Metadata.ASCII_STRING_MARSHALLER), padding);

        assertThat(cluster.node(0)
                        .maintenance()
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .status(StatusRequest.getDefaultInstance())
                        .getName())
                .isEqualTo("n1");
        assertThat(WebClient.of("h2c://127.0.0.1:" + ports().get(1))
                        .blocking()
                        .execute(RequestHeaders.of(HttpMethod.GET, "/version", "x-padding", padding))
                        .contentUtf8())
                .contains("etcdserver");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void aTargetMayBeInAbsoluteForm(int port) throws IOException {
        exchange(port, request("PUT http://store:7400/v1/kv/absolute//a%2Fb", CLOSE, "stored"));

        assertThat(exchange(port, request("GET HTTPS://[::1]/v1/kv/absolute//a/b?raw", CLOSE, "")))
                .endsWith("stored");
        assertThat(exchange(port, request("GET http://store", CLOSE, ""))).startsWith("HTTP/1.1 404");
    }

    @ParameterizedTest
    @MethodSource("ports")
    void emptyLinesBeforeARequestAreIgnored(int port) throws IOException {
        assertThat(exchange(port, "\r\n\r\n" + request("GET /version", CLOSE, "")))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void eurekaAndSpringRefuseNamesThatAreNotUtf8() throws IOException {
        int port = ports().get(0);
        for (String route : List.of(
                "GET /eureka/apps/a%FFb",
                "DELETE /eureka/apps/web/i%C3",
                "PUT /eureka/apps/web/i/metadata?zone=%FE",
                "GET /spring/a%FFb/default",
                "GET /spring/app/default/%ED%A0%80")) {
            assertThat(exchange(port, request(route, CLOSE, "")))
                    .as(route)
                    .startsWith("HTTP/1.1 400")
                    .contains("not valid UTF-8");
        }
        assertThat(exchange(port, request("GET /eureka/apps/web/%C3%A4", CLOSE, "")))
                .startsWith("HTTP/1.1 404");
    }

    private static String padding(int bytes) {
        return CLOSE + "X-Padding: " + "x".repeat(bytes) + "\r\n";
    }

    private static String request(String route, String headers, String body) {
        return route + " HTTP/1.1\r\nHost: store\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    private static Socket send(int port, String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String exchange(int port, String text) throws IOException {
        try (Socket socket = send(port, text)) {
            return readAll(socket);
        }
    }

    private static String halfClosed(int port, String text) throws IOException {
        try (Socket socket = send(port, text)) {
            socket.shutdownOutput();
            return readAll(socket);
        }
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static BufferedReader lines(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    private static void readUntil(BufferedReader lines, String text) {
        assertThat(lines.lines().anyMatch(line -> line.contains(text)))
                .as("a line with %s", text)
                .isTrue();
    }
}
