package dev.store.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A fault-injecting TCP proxy in front of one port of a node. It simulates delay, jitter, low bandwidth, resets and
 * blackholed connections, and does not need netem in the kernel.
 */
public final class FaultProxy implements AutoCloseable {
    private static final int CHUNK = 16 * 1024;
    private static final int QUEUE = 256;
    private static final int CONNECT_MS = 2_000;

    private final ServerSocket server;
    private final Supplier<InetSocketAddress> target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private final Map<ProxiedConnection, Long> requestBytes = new ConcurrentHashMap<>();
    private final AtomicLong delayedChunks = new AtomicLong();
    private final AtomicLong resets = new AtomicLong();
    private final AtomicLong discardedBytes = new AtomicLong();
    private final AtomicLong forwardedBytes = new AtomicLong();
    private volatile long delayNanos;
    private volatile long jitterNanos;
    private volatile long bytesPerSecond;
    private volatile boolean blackholed;
    private volatile long requestLimit;
    private volatile boolean refusing;

    private FaultProxy(ServerSocket server, Supplier<InetSocketAddress> target) {
        this.server = server;
        this.target = target;
    }

    /** Opens a proxy that listens on a free port of {@code host}. */
    static FaultProxy open(String host, String targetHost, int targetPort) {
        return open(host, () -> new InetSocketAddress(targetHost, targetPort));
    }

    /** Opens a proxy to a target that may move. The target is resolved again for each connection. */
    static FaultProxy open(String host, Supplier<InetSocketAddress> target) {
        return open(new InetSocketAddress(host, Ports.free()), target);
    }

    /** Opens a proxy that listens on this address. */
    public static FaultProxy open(InetSocketAddress address, Supplier<InetSocketAddress> target) {
        try {
            ServerSocket server = new ServerSocket();
            server.setReuseAddress(true);
            server.bind(address);
            FaultProxy link = new FaultProxy(server, target);
            daemon("jepsen-link", link::accept);
            return link;
        } catch (IOException e) {
            throw new HarnessException("cannot listen on " + address, e);
        }
    }

    /** The listening address, as host:port. */
    public String endpoint() {
        return server.getInetAddress().getHostAddress() + ":" + port();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    int port() {
        return server.getLocalPort();
    }

    /** Delays all data by {@code delay} plus a random part of {@code jitter}. */
    public void slow(Duration delay, Duration jitter) {
        delayNanos = delay.toNanos();
        jitterNanos = jitter.toNanos();
    }

    /** Limits the bandwidth to this many bytes per second in each direction. 0 means unlimited. */
    public void limitBandwidth(long bytes) {
        bytesPerSecond = bytes;
    }

    /** Blackholes the proxy: connections stay open and new ones are accepted, but all data is discarded. */
    public void blackhole() {
        blackholed = true;
    }

    /** Discards the target's data on each connection that sends it this many more bytes. Requests still reach the target. */
    public void dropResponsesAfter(long bytes) {
        requestBytes.clear();
        requestLimit = bytes;
    }

    /** Resets all connections, and each new one before it reaches the target. */
    public void refuse() {
        refusing = true;
        reset();
    }

    public boolean isRefusing() {
        return refusing;
    }

    /** The open connections that sent data to the target within this time, ordered by total bytes, highest first. */
    public List<ProxiedConnection> activeConnections(Duration within) {
        connections.removeIf(ProxiedConnection::isClosed);
        Map<ProxiedConnection, Long> bytes = new HashMap<>();
        connections.stream().filter(one -> one.wasActive(within)).forEach(one -> bytes.put(one, one.bytes()));
        return bytes.entrySet().stream()
                .sorted(Map.Entry.<ProxiedConnection, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Resets all connections. */
    public void reset() {
        for (Socket socket : sockets) {
            resets.incrementAndGet();
            abort(socket);
        }
    }

    /** Removes all faults. If the proxy was discarding data, its connections are reset. */
    public void heal() {
        delayNanos = 0;
        jitterNanos = 0;
        bytesPerSecond = 0;
        if (blackholed || requestLimit > 0) {
            blackholed = false;
            requestLimit = 0;
            sockets.forEach(FaultProxy::abort);
        }
        refusing = false;
    }

    /** The number of chunks that were delayed. */
    public long delayedChunks() {
        return delayedChunks.get();
    }

    /** The number of connections that were reset. */
    public long resets() {
        return resets.get();
    }

    /** The number of bytes that were discarded. */
    public long discardedBytes() {
        return discardedBytes.get();
    }

    /** The number of bytes that were forwarded, in both directions. */
    public long forwardedBytes() {
        return forwardedBytes.get();
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new HarnessException("cannot close " + endpoint(), e);
        }
        sockets.forEach(FaultProxy::abort);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket near = server.accept();
                daemon("jepsen-link-open", () -> connect(near));
            } catch (IOException e) {
                // The proxy was closed, or the connection was closed before it was accepted.
            }
        }
    }

    private void connect(Socket near) {
        Socket far = new Socket();
        sockets.add(near);
        if (refusing) {
            abortAll(near, far);
            return;
        }
        try {
            far.connect(target.get(), CONNECT_MS);
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            sockets.add(far);
            ProxiedConnection connection = new ProxiedConnection(near, () -> abortAll(near, far));
            connections.removeIf(ProxiedConnection::isClosed);
            connections.add(connection);
            pipe(near, far, connection);
            pipe(far, near, connection);
        } catch (IOException e) {
            abortAll(near, far);
        }
    }

    private record Chunk(ByteBuffer bytes, long dueNanos) {}

    private void pipe(Socket from, Socket to, ProxiedConnection connection) {
        BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(QUEUE);
        daemon("jepsen-link-read", () -> read(from, to, queue, connection));
        daemon("jepsen-link-write", () -> write(from, to, queue));
    }

    private void read(Socket from, Socket to, BlockingQueue<Chunk> queue, ProxiedConnection connection) {
        byte[] buffer = new byte[CHUNK];
        boolean responses = to.getLocalPort() == port();
        try {
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                long limit = requestLimit;
                boolean overLimit =
                        limit > 0 && requestBytes.merge(connection, responses ? 0L : count, Long::sum) >= limit;
                if (blackholed || connection.isBlackholed() || (responses && overLimit)) {
                    discardedBytes.addAndGet(count);
                    continue;
                }
                long due = System.nanoTime() + nextDelayNanos() + connection.recordTransfer(from, count);
                queue.put(new Chunk(ByteBuffer.wrap(Arrays.copyOf(buffer, count)), due));
            }
            connections.remove(connection);
            queue.put(new Chunk(ByteBuffer.allocate(0), System.nanoTime() + nextDelayNanos()));
        } catch (IOException e) {
            abortAll(from, to);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long nextDelayNanos() {
        long delay = delayNanos;
        long jitter = jitterNanos;
        return jitter == 0 ? delay : delay + ThreadLocalRandom.current().nextLong(jitter);
    }

    private void write(Socket from, Socket to, BlockingQueue<Chunk> queue) {
        try {
            OutputStream out = to.getOutputStream();
            while (!to.isClosed()) {
                Chunk chunk = queue.poll(1, TimeUnit.SECONDS);
                if (chunk == null) {
                    continue;
                }
                long wait = chunk.dueNanos() - System.nanoTime();
                long rate = bytesPerSecond;
                if (rate > 0) {
                    wait = Math.max(wait, 0)
                            + TimeUnit.SECONDS.toNanos(chunk.bytes().remaining()) / rate;
                }
                if (wait > 0) {
                    delayedChunks.incrementAndGet();
                    TimeUnit.NANOSECONDS.sleep(wait);
                }
                if (chunk.bytes().remaining() == 0) {
                    to.shutdownOutput();
                    return;
                }
                forwardedBytes.addAndGet(chunk.bytes().remaining());
                out.write(chunk.bytes().array());
            }
        } catch (IOException e) {
            abortAll(from, to);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void abortAll(Socket... ended) {
        for (Socket socket : ended) {
            sockets.remove(socket);
            abort(socket);
        }
    }

    /** Closes a socket with a TCP reset. */
    private static void abort(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // The socket is already closed.
        }
    }

    private static void daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
