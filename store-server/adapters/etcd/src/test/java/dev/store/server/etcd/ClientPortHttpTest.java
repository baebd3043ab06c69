package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.SharesNode;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests that the client port serves HTTP/1 as well as gRPC, as etcd's does. */
@Timeout(60)
@SharesNode
@Tag("slow")
class ClientPortHttpTest extends OneEtcdNode {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String url;

    @BeforeEach
    void address() {
        url = "http://127.0.0.1:" + node.server().clientPort();
    }

    private HttpResponse<String> get(String from) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create(from)).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder post(String path, String body) {
        return HttpRequest.newBuilder(URI.create(url + path)).POST(BodyPublishers.ofString(body));
    }

    @Test
    void etcdProbePathsAreServed() throws Exception {
        assertThat(get(url + "/health").body()).isEqualTo("{\"health\":\"true\"}");
        assertThat(get(url + "/version").body()).contains("\"etcdserver\":\"" + EtcdModule.VERSION + "\"");
        assertThat(get(url + "/metrics").body()).contains("\netcd_server_has_leader 1\n");
    }

    @Test
    void listedClientUrlsServeTheJsonGateway() throws Exception {
        String list = client.send(post("/v3/cluster/member/list", "{}").build(), BodyHandlers.ofString())
                .body();

        JsonNode urls = JSON.readTree(list).at("/members/0/clientURLs");

        assertThat(get(urls.get(0).asString() + "/version").statusCode()).isEqualTo(200);
    }

    @Test
    void aWatchStaysOpenWhileItsClientReads() throws Exception {
        String key = Base64.getEncoder().encodeToString(key("w").getBytes(StandardCharsets.UTF_8));
        HttpResponse<InputStream> watch = client.send(
                post("/v3/watch", "{\"create_request\":{\"key\":\"" + key + "\"}}")
                        .build(),
                BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(watch.body(), StandardCharsets.UTF_8))) {
            assertThat(lines.readLine()).contains("\"created\":true");
            for (int i = 0; i < 100; i++) {
                etcd.put(key("w"), "x".repeat(10_000));
                assertThat(lines.readLine()).contains(key).hasSizeGreaterThan(10_000);
            }
        }
    }

    @Test
    void webPagesAreRefused() throws Exception {
        HttpResponse<String> response = client.send(
                post("/v3/kv/put", "{\"key\":\"YQ==\"}")
                        .header("Origin", "http://example.org")
                        .build(),
                BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("http://example.org").contains("http.listen");
    }

    /** The HTTP/2 preface may arrive in pieces, and its first byte is also that of a POST. */
    @Test
    void httpTwoIsRecognisedByteForByte() throws Exception {
        byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node.server().clientPort())) {
            socket.setTcpNoDelay(true);
            for (byte each : preface) {
                socket.getOutputStream().write(each);
            }

            byte[] frame = socket.getInputStream().readNBytes(9);

            assertThat(frame[3])
                    .as("type of the first frame, %s", Arrays.toString(frame))
                    .isEqualTo((byte) 4);
        }
    }
}
