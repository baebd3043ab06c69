package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Kubernetes client against a server that accepts a watch and then sends nothing. */
class KubernetesConnectionTest {
    /** RFC 6455, section 1.3. */
    private static final String HANDSHAKE_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    @Test
    void silenceOfASingleWatchIsNoticed(@TempDir Path directory) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            String url = "http://127.0.0.1:" + server.getLocalPort();
            SyncOptions options = new SyncOptions();
            options.kubeconfig = Files.writeString(directory.resolve("config"), """
                    current-context: a
                    clusters: [{name: a, cluster: {server: "%s"}}]
                    contexts: [{name: a, context: {cluster: a}}]
                    """.formatted(url));
            try (KubernetesConnection connection = KubernetesConnection.open(options)) {
                assertThat(connection.hasSilentWatch(Duration.ZERO)).isFalse();
                CompletableFuture<WebSocket> opened = new CompletableFuture<>();
                var _ = connection
                        .client()
                        .getHttpClient()
                        .newWebSocketBuilder()
                        .uri(URI.create(url))
                        .buildAsync(new WebSocket.Listener() {
                            @Override
                            public void onOpen(WebSocket socket) {
                                opened.complete(socket);
                            }
                        });
                try (Socket socket = server.accept()) {
                    acceptUpgrade(socket);
                    opened.get(1, TimeUnit.MINUTES);

                    assertThat(connection.hasSilentWatch(Duration.ZERO)).isTrue();
                    assertThat(connection.hasSilentWatch(Duration.ofHours(1))).isFalse();
                }
            }
        }
    }

    private static void acceptUpgrade(Socket socket) throws Exception {
        String header = "Sec-WebSocket-Key: ";
        String key = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                .lines()
                .filter(line -> line.startsWith(header))
                .findFirst()
                .orElseThrow()
                .substring(header.length());
        byte[] digest = MessageDigest.getInstance("SHA-1").digest((key + HANDSHAKE_GUID).getBytes(UTF_8));
        String response = "HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
                + Base64.getEncoder().encodeToString(digest) + "\r\n\r\n";
        socket.getOutputStream().write(response.getBytes(UTF_8));
    }
}
