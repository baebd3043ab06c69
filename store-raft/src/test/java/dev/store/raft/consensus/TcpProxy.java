package dev.store.raft.consensus;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy in front of a loopback port whose connections can lose data without being closed. */
final class TcpProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(Cluster.freePort(), 50, InetAddress.getLoopbackAddress());
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private volatile boolean refuseLinks;

    private static final class Connection {
        final Socket near;
        final Socket far;
        volatile boolean dropRequests;
        volatile boolean dropReplies;
        volatile boolean link;

        Connection(Socket near, Socket far) {
            this.near = near;
            this.far = far;
        }
    }

    TcpProxy(int targetPort) throws IOException {
        daemon(() -> {
            while (!server.isClosed()) {
                accept(targetPort);
            }
        });
    }

    String endpoint() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /**
     * Makes the current connections stay open but carry nothing, as when the peer's machine is gone. New connections
     * work.
     */
    void silence() {
        connections.forEach(connection -> connection.dropRequests = true);
        dropReplies();
    }

    /** Does the same, but only for the current replication links. */
    void silenceLinks() {
        connections.stream().filter(connection -> connection.link).forEach(link -> link.dropRequests = true);
    }

    /** Closes new replication links at their first bytes, as a member of an older version does. */
    void refuseLinks(boolean refuse) {
        refuseLinks = refuse;
    }

    int linksOpened() {
        return (int) connections.stream().filter(connection -> connection.link).count();
    }

    /** Makes the current connections drop everything that the target sends. */
    void dropReplies() {
        connections.forEach(connection -> connection.dropReplies = true);
    }

    /** Closes the current connections. */
    void disconnect() throws IOException {
        for (Connection connection : connections) {
            connection.near.close();
            connection.far.close();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
    }

    private void accept(int targetPort) {
        try {
            Socket near = server.accept();
            try {
                Connection connection = new Connection(near, new Socket(server.getInetAddress(), targetPort));
                connections.add(connection);
                daemon(() -> copy(connection, true));
                daemon(() -> copy(connection, false));
            } catch (IOException e) {
                near.close();
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void copy(Connection connection, boolean requests) {
        try (Socket from = requests ? connection.near : connection.far;
                Socket to = requests ? connection.far : connection.near) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16 * 1024];
            boolean first = requests;
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; first = false) {
                if (first) {
                    connection.link = buffer[0] == 's';
                }
                if (connection.link && refuseLinks) {
                    return;
                }
                if (!(requests ? connection.dropRequests : connection.dropReplies)) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException e) {
            // One end was closed, which closes the other.
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
