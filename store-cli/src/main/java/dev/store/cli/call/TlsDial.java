package dev.store.cli.call;

import dev.store.api.tls.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Puts TLS on a connection, for HTTP/2. Only commands that use it load it. */
final class TlsDial {
    private static final String HTTP2 = "h2";

    private final SSLSocketFactory sockets;

    TlsDial(TlsFiles files) {
        sockets = files.context().getSocketFactory();
    }

    /** The same connection encrypted, after the member has proved to be {@code name}; closes it if that fails. */
    Socket secure(Socket plain, String name, long timeoutMillis) throws IOException {
        try {
            SSLSocket socket = (SSLSocket) sockets.createSocket(plain, name, plain.getPort(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            parameters.setApplicationProtocols(new String[] {HTTP2});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) Math.max(1, Math.min(timeoutMillis, Integer.MAX_VALUE)));
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }
}
