package dev.store.cli.call;

import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Performs the TLS handshake for HTTP/2 on a connected socket. Only commands that use TLS load this class. */
final class TlsDialer {
    private static final String HTTP2 = "h2";

    private final SSLSocketFactory sockets;

    TlsDialer(TlsFiles files) {
        sockets = files.context().getSocketFactory();
    }

    /**
     * Returns the TLS socket after verifying that the certificate is valid for {@code name}. Closes the socket on
     * failure.
     */
    Socket handshake(Socket plain, String name, long timeoutMillis) throws IOException {
        try {
            SSLSocket socket = (SSLSocket) sockets.createSocket(plain, name, plain.getPort(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            // No server selects the second protocol. It lets this connection pass waiting clients (ADR 0038).
            parameters.setApplicationProtocols(new String[] {HTTP2, "store-operator"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(Math.clamp(timeoutMillis, 1, Integer.MAX_VALUE));
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }
}
