package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.transport.HandoverPort;
import dev.store.server.testing.EventLoops;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Base class for tests of an HTTP port with a few routes, and without a node. */
@Timeout(60)
abstract class HttpPortFixture {
    static final Endpoint ANY = new Endpoint("127.0.0.1", 0);

    final HttpClient client = HttpClient.newHttpClient();
    final EventLoops loops = new EventLoops();
    GrpcPort grpc;
    HttpPort routes;
    LazyHttpServer server;
    HandoverPort port;

    @BeforeEach
    void start() throws IOException {
        ClientSettings settings = new ClientSettings(
                ANY, ANY, 10, 10, Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5));
        grpc = new GrpcPort(settings, loops.group(), 1 << 20, Authorizer.open());
        routes = new HttpPort(grpc, () -> false)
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

    java.net.http.HttpResponse<String> get(String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path));
        return client.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    /** Sends the whole request before it reads, as most clients do. */
    String post(String path, String length, byte[] body) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            OutputStream out = socket.getOutputStream();
            out.write(("POST " + path + " HTTP/1.1\r\nHost: store\r\n" + length + "\r\nConnection: close\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(body);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
