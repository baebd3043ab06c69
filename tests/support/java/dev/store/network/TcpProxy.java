package dev.store.network;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy in front of a loopback port whose connections can hang or lose data without being closed. */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final AtomicInteger linksOpened = new AtomicInteger();
    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger toSilence = new AtomicInteger();
    private volatile int targetPort;
    private volatile boolean refuses;
    private volatile long replyBytes = Long.MAX_VALUE;
    private volatile boolean refuseLinks;
    private volatile long nanosPerByte;
    private boolean hangs;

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

    private TcpProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        daemon(() -> {
            while (!server.isClosed()) {
                accept();
            }
        });
    }

    public static TcpProxy to(int targetPort) throws IOException {
        return new TcpProxy(targetPort);
    }

    public int port() {
        return server.getLocalPort();
    }

    public String endpoint() {
        return "127.0.0.1:" + port();
    }

    /**
     * Makes the current connections stay open but carry nothing, as when the peer's machine is gone. New connections
     * work.
     */
    public void silence() {
        connections.forEach(connection -> connection.dropRequests = true);
        dropReplies();
    }

    /** Makes the next connections carry nothing, as when a balancer chooses a stopped process. */
    public void silenceNext(int count) {
        toSilence.set(count);
    }

    /** Sends new connections to another port, as a balancer does. */
    public void redirect(int port) {
        targetPort = port;
    }

    /** Silences only the current replication links. */
    public void silenceLinks() {
        connections.stream().filter(connection -> connection.link).forEach(link -> link.dropRequests = true);
    }

    /** Closes new replication links at their first bytes, as a member of an older version does. */
    public void refuseLinks(boolean refuse) {
        refuseLinks = refuse;
    }

    public int linksOpened() {
        return linksOpened.get();
    }

    /** Closes each new connection at once, or stops doing so. */
    public void refuse(boolean now) {
        refuses = now;
    }

    /** The number of connections that {@link #refuse} has closed. */
    public int refused() {
        return refused.get();
    }

    /** The number of all other connections so far. */
    public int accepted() {
        return accepted.get();
    }

    /** Makes the current connections drop everything that the target sends. */
    public void dropReplies() {
        connections.forEach(connection -> connection.dropReplies = true);
    }

    /** Holds back all traffic, as a frozen machine does, or releases it. No data is lost. */
    public synchronized void hang(boolean now) {
        hangs = now;
        notifyAll();
    }

    /** Closes each connection once the target has sent this many bytes on it. */
    public void cutAfter(long bytes) {
        replyBytes = bytes;
    }

    /** Carries at most this many bytes per second on each connection, in each direction. */
    public void limitBandwidth(long bytes) {
        nanosPerByte = 1_000_000_000 / bytes;
    }

    /** Closes the current connections. New connections work. */
    public void drop() {
        for (Connection connection : connections) {
            close(connection.near);
            close(connection.far);
        }
    }

    @Override
    public void close() {
        close(server);
        drop();
        hang(false);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void awaitRelease() throws InterruptedException {
        while (hangs) {
            wait();
        }
    }

    private void accept() {
        try {
            Socket near = server.accept();
            if (refuses) {
                near.close();
                refused.incrementAndGet();
                return;
            }
            accepted.incrementAndGet();
            try {
                Connection connection = new Connection(near, new Socket(server.getInetAddress(), targetPort));
                connection.dropRequests = toSilence.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
                connection.dropReplies = connection.dropRequests;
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
            long total = 0;
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; first = false) {
                awaitRelease();
                if (first && buffer[0] == 's') {
                    connection.link = true;
                    linksOpened.incrementAndGet();
                }
                total += count;
                if ((connection.link && refuseLinks) || (!requests && total > replyBytes)) {
                    return;
                }
                if (!(requests ? connection.dropRequests : connection.dropReplies)) {
                    to.getOutputStream().write(buffer, 0, count);
                    TimeUnit.NANOSECONDS.sleep(count * nanosPerByte);
                }
            }
        } catch (IOException e) {
            // One end was closed, which closes the other.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            connections.remove(connection);
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
