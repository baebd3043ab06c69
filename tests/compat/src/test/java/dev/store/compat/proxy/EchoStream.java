package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** An open WebSocket to a {@link Backend}. */
record EchoStream(Socket socket) implements AutoCloseable {
    static EchoStream open(int port, String host) throws IOException {
        return open(new Socket(InetAddress.getLoopbackAddress(), port), host);
    }

    static EchoStream open(Socket socket, String host) throws IOException {
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write(("GET /stream HTTP/1.1\r\nhost: " + host
                                + "\r\nconnection: Upgrade\r\nupgrade: WebSocket\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        assertThat(RawHttp.read(RawHttp.reader(socket)).status()).isEqualTo(101);
        return new EchoStream(socket);
    }

    boolean echoes() {
        try {
            socket.getOutputStream().write('x');
            return socket.getInputStream().read() == 'x';
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (!socket.isClosed()) {
            // Closing a TLS socket waits this long for the peer to close its side too.
            socket.setSoTimeout(1);
            socket.close();
        }
    }
}
