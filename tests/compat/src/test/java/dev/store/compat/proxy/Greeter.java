package dev.store.compat.proxy;

import dev.store.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP server that speaks first, as MySQL does. Its greeting is the number of the connection. */
final class Greeter implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(Ports.free(), 0, InetAddress.getLoopbackAddress());
    private final List<Socket> connections = new CopyOnWriteArrayList<>();

    Greeter() throws IOException {
        Thread thread = new Thread(this::serve, "greeter");
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return server.getLocalPort();
    }

    private void serve() {
        while (!server.isClosed()) {
            try {
                Socket connection = server.accept();
                connections.add(connection);
                connection.getOutputStream().write((connections.size() + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The caller has gone, or the server was closed.
            }
        }
    }

    /** Reads the next greeting without sending anything; 0 if the connection is refused or closed. */
    static int read(Socket connection) {
        try {
            connection.setSoTimeout(60_000);
            String greeting = RawHttp.reader(connection).readLine();
            // Closing a TLS socket waits this long for the peer to close its side too.
            connection.setSoTimeout(1);
            return greeting == null ? 0 : Integer.parseInt(greeting);
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the connection is still open", e);
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}
