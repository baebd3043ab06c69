package dev.store.compat.proxy;

import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.api.v1.GatewayGrpc;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A real Envoy that runs a gateway, and is given a new version of that gateway by each test. */
final class RunningGateway {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SecuredMesh mesh;
    private final String name;
    private final EnvoyProcess envoy;
    private int port;

    /** @param name the name of the gateway and of its proxy's user */
    RunningGateway(SecuredMesh mesh, String name) {
        this.mesh = mesh;
        this.name = name;
        this.envoy = mesh.envoy(name, "--gateway " + name);
    }

    EnvoyProcess envoy() {
        return envoy;
    }

    /** The port of the current version's HTTP listener. */
    int port() {
        return port;
    }

    /**
     * Publishes a version with a new HTTP listener, and waits until Envoy serves it.
     *
     * @param yaml all fields but the listeners; it ends with the items of {@code hosts}, which are not indented
     * @param listeners the fields of further listeners, without their address
     */
    void serve(String yaml, String... listeners) {
        port = Ports.free();
        StringBuilder text = new StringBuilder(yaml)
                .append("- {name: marker, route: {jwt: none, match: {path: /%d}, response: {status: 299}}}\n"
                        .formatted(port))
                .append("listeners:\n");
        for (String listener : listeners) {
            text.append("- {address: 127.0.0.1, %s}\n".formatted(listener));
        }
        text.append("- {address: 127.0.0.1, port: %d}\n".formatted(port));
        Await.until(TIMEOUT, "the member to find new certificates and accept the gateway", () -> {
            mesh.publish("store.gateway", name, text.toString());
            return true;
        });
        envoy.await(
                "the new version",
                () -> RawHttp.get(port, "marker", "/" + port).status() == 299
                        && envoy.admin("/stats?filter=total_listeners_warming").contains(": 0"));
    }

    /** Publishes a version that keeps the current listener, without waiting for the proxy. */
    void change(String yaml) {
        mesh.publish("store.gateway", name, yaml + "listener: {address: 127.0.0.1, port: " + port + "}");
    }

    /** Sends a GET for the host {@code shop.test}, with headers that are given as names and values in turn. */
    RawHttp.Head get(String path, String... headers) {
        return RawHttp.get(port, "shop.test", path, headers);
    }

    GatewayExplainResponse explain(GatewayExplainRequest.Builder request) {
        return GatewayGrpc.newBlockingStub(mesh.cluster().channel())
                .explain(request.setNamespace(mesh.namespace()).setGateway(name).build());
    }

    /** Sends raw text to the HTTP listener, and returns all that arrives until Envoy closes the connection. */
    String exchange(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Opens a TLS connection with a server name (SNI), and verifies that the cluster's CA has signed the certificate. */
    SSLSocket connect(int httpsPort, String serverName) throws IOException, GeneralSecurityException {
        SSLSocket socket = (SSLSocket) mesh.cluster()
                .ca()
                .context(null)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), httpsPort);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(serverName)));
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.startHandshake();
        return socket;
    }
}
