package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ResolveResponse;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.OneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that lists that are too long for one piece arrive complete. */
class StreamedListsTest extends OneNode {
    private static final int INSTANCES = 40;

    @Test
    void everyListHasEveryInstance() throws IOException, InterruptedException {
        String value = "ä".repeat(2_000);
        for (int i = 0; i < INSTANCES; i++) {
            Instance.Builder instance = DiscoveryCalls.persistent("web", "host", "id" + i);
            IntStream.range(0, 12).forEach(k -> instance.putMetadata("m" + k, value));
            DiscoveryCalls.register(node(), instance);
        }
        HttpCalls http = new HttpCalls(node().clientEndpoint());

        for (String path : List.of(
                "/eureka/apps/WEB",
                "/eureka/vips/web",
                "/v1/health/service/web",
                "/v1/health/service/web",
                "/v1/catalog/node/host?pretty",
                "/v1/agent/services")) {
            assertThat(http.get(path).findValuesAsString("m11"))
                    .as(path)
                    .hasSize(INSTANCES)
                    .containsOnly(value);
        }
        assertThat(http.get("/sd/prometheus")).hasSize(INSTANCES);
        String xml = raw("GET /eureka/apps/WEB HTTP/1.0\r\n\r\n");
        assertThat(xml.split("<m11>" + value + "</m11>", -1)).hasSize(INSTANCES + 1);
        assertThat(xml.substring(0, 13) + xml.substring(xml.length() - 14)).isEqualTo("<application></application>");
        ResolveResponse.Builder resolved = ResolveResponse.newBuilder();
        JsonFormat.parser()
                .merge(
                        raw(
                                "POST /api/v1/discovery/resolve HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: 17\r\n\r\n{\"service\":\"web\"}"),
                        resolved);
        assertThat(resolved.clearHeader().build())
                .isEqualTo(DiscoveryCalls.resolve(node(), "web").toBuilder()
                        .clearHeader()
                        .build());
    }

    /** Sends a request in HTTP/1.0, which has no chunked encoding, and returns the body of the response. */
    private String raw(String request) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node().server().clientPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.substring(response.indexOf("\r\n\r\n") + 4);
        }
    }
}
