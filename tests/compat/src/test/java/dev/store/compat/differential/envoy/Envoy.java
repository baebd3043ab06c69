package dev.store.compat.differential.envoy;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.compat.proxy.EnvoyProcess;
import dev.store.compat.proxy.RawHttp;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A real Envoy that was started with the bootstrap file that Store prints, plus an admin port. */
final class Envoy implements AutoCloseable {
    private final int port = Ports.free();
    private final EnvoyProcess process;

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
        process = new EnvoyProcess(file).awaitReady(() -> get("nobody", "/").status() != 0);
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
        return process.admin(path);
    }

    /** Fails if Envoy has rejected any update since it started. */
    void assertNothingRejected() {
        process.assertNothingRejected();
    }

    @Override
    public void close() {
        process.close();
    }
}
