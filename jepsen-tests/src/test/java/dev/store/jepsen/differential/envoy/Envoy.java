package dev.store.jepsen.differential.envoy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Ports;
import dev.store.jepsen.differential.PeerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A real Envoy that was started with the bootstrap file that Store prints, plus an admin port. */
final class Envoy implements AutoCloseable {
    private static final HttpClient ADMIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int port = Ports.free();
    private final int adminPort = Ports.free();
    private final PeerProcess process;

    /** @param edit changes the text of the bootstrap file */
    Envoy(Mesh mesh, XdsBootstrapRequest.Builder request, UnaryOperator<String> edit) throws IOException {
        String text = mesh.xds()
                .bootstrap(request.setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                        .setNamespace(mesh.namespace())
                        .setNode("envoy-" + port)
                        .setListen("127.0.0.1:" + port)
                        .build())
                .getText();
        Path file = Files.writeString(mesh.directory().resolve("envoy-" + port + ".json"), edit.apply(text));
        String admin = "{admin: {address: {socket_address: {address: 127.0.0.1, port_value: " + adminPort + "}}}}";
        List<String> command = List.of(
                PeerProcess.program("envoy"),
                "-c",
                file.toString(),
                "--config-yaml",
                admin,
                "--disable-hot-restart",
                "--concurrency",
                "1",
                "--log-level",
                "warn");
        process = PeerProcess.start(command, Map.of(), file.resolveSibling("envoy-" + port + ".log"))
                .awaitReady(() -> get("nobody", "/").status() != 0);
    }

    int port() {
        return port;
    }

    RawHttp.Head get(String host, String path) {
        return send("GET", host, path, Map.of());
    }

    RawHttp.Head send(String method, String host, String path, Map<String, String> headers) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put("host", host);
        return RawHttp.send(port, method + " " + path + " HTTP/1.1", all, new byte[0]);
    }

    /** Returns the port of the instance that responds to a GET, or else the HTTP status. */
    int reached(String host, String path) {
        RawHttp.Head response = get(host, path);
        return response.status() == 200 ? Integer.parseInt(response.header("instance")) : response.status();
    }

    /** Waits until {@link #reached} gives the expected value. */
    void await(String host, String path, int expected) {
        try {
            Await.until(Mesh.TIMEOUT, host + path + " to reach " + expected, () -> reached(host, path) == expected);
        } catch (RuntimeException e) {
            throw new AssertionError(
                    e.getMessage() + ", but got " + reached(host, path) + "; the last lines of Envoy's log:\n"
                            + process.logTail(),
                    e);
        }
    }

    String admin(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                .build();
        return ADMIN.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /** Fails if Envoy has rejected any update since it started. */
    void assertNothingRejected() {
        assertThat(admin("/stats?usedonly&filter=update_rejected").lines().filter(line -> !line.endsWith(": 0")))
                .as(process::logTail)
                .isEmpty();
    }

    @Override
    public void close() {
        process.close();
    }
}
