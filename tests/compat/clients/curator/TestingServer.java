package org.apache.curator.test;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;

/**
 * A replacement for Curator's class of this name, which would start a ZooKeeper server inside the test's JVM. This one
 * is a TCP relay to the server on the port in the system property {@code server.port}. Stopping it cuts the
 * connections. Each relay has its own chroot, so that tests start with an empty tree and can share the server.
 */
public final class TestingServer implements Closeable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    /** Some tests replace a server by a new one on the same port, and their clients keep the old connect string. */
    private static final Map<Integer, String> CHROOTS = new ConcurrentHashMap<>();

    /** A test that waits for containers or TTL nodes to be deleted sets ZooKeeper's interval before it starts a server. */
    private final int serverPort = Integer.getInteger(
            System.getProperty("znode.container.checkIntervalMs") == null ? "server.port" : "cleaning.server.port");

    private final int port;
    private final String chroot;
    /** The listener and both sockets of each connection. Empty while the relay is stopped. Guarded by this. */
    private final List<Closeable> sockets = new ArrayList<>();

    public TestingServer() throws Exception {
        this(0);
    }

    public TestingServer(int port) throws Exception {
        this(port, true);
    }

    public TestingServer(int port, File unusedDirectory) throws Exception {
        this(port, true);
    }

    public TestingServer(int port, boolean start) throws Exception {
        this.port = port > 0 ? port : InstanceSpec.getRandomPort();
        // A longer name would push the transactions of testGreaterThan64kZNodes over ZooKeeper's limit of 1 MiB.
        chroot = CHROOTS.computeIfAbsent(
                this.port, _ -> "/" + UUID.randomUUID().toString().substring(24));
        createEmptyChroot();
        if (start) {
            start();
        }
    }

    public int getPort() {
        return port;
    }

    public File getTempDirectory() {
        return new File("unused");
    }

    public String getConnectString() {
        return "127.0.0.1:" + port + chroot;
    }

    public synchronized void start() throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(LOOPBACK, port), 1000);
        sockets.add(listener);
        inBackground(() -> {
            while (true) {
                relay(listener, listener.accept());
            }
        });
    }

    public synchronized void stop() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    public void restart() throws Exception {
        stop();
        // A real restart is not instantaneous, and the old listener's thread must release the port.
        Thread.sleep(100);
        start();
    }

    @Override
    public void close() throws IOException {
        stop();
    }

    private void createEmptyChroot() throws Exception {
        try (CuratorFramework client =
                CuratorFrameworkFactory.newClient("127.0.0.1:" + serverPort, new RetryOneTime(100))) {
            client.start();
            client.delete().quietly().deletingChildrenIfNeeded().forPath(chroot);
            client.create().forPath(chroot, new byte[0]);
        }
    }

    private synchronized void relay(ServerSocket listener, Socket client) throws IOException {
        if (listener.isClosed()) {
            client.close();
            return;
        }
        sockets.add(client);
        Socket server = new Socket(LOOPBACK, serverPort);
        sockets.add(server);
        inBackground(() -> copy(client, server));
        inBackground(() -> copy(server, client));
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private static void inBackground(SocketTask task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Every task ends this way when its socket is closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Work that lasts until a socket is closed. */
    private interface SocketTask {
        void run() throws IOException;
    }
}
