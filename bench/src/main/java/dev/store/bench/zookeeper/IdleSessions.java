package dev.store.bench.zookeeper;

import dev.store.harness.Await;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Many {@link IdleSession}s on one thread, spread over the nodes. Not thread-safe. */
public final class IdleSessions implements AutoCloseable {
    /** The number of sessions that open at the same time. ZooKeeper's listen backlog is 50 for each node. */
    private static final int OPENING = 100;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<String> endpoints;
    private final int count;
    private final Duration timeout;
    private final EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<IdleSession> sessions = new ArrayList<>();

    /**
     * The result of a write to the watched znode.
     *
     * @param nanos the time from its start until the last event
     * @param notified the number of sessions that got the event
     * @param ephemeralNodes the number of sessions whose ephemeral znode existed afterwards
     */
    public record Change(long nanos, int notified, int ephemeralNodes) {}

    public IdleSessions(List<String> endpoints, int count, Duration timeout) {
        this.endpoints = List.copyOf(endpoints);
        this.count = count;
        this.timeout = timeout;
    }

    /** Opens the sessions, and returns how many have their znode and their watch. It gives up when no more succeed. */
    public int open() {
        withClient(endpoints.get(0), client -> {
            for (String path : List.of(IdleSession.PARENT, IdleSession.WATCHED)) {
                client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            return true;
        });
        Bootstrap bootstrap = new Bootstrap().group(eventLoop).channel(NioSocketChannel.class);
        List<InetSocketAddress> servers = endpoints.stream()
                .map(endpoint -> endpoint.split(":", 2))
                .map(parts -> new InetSocketAddress(parts[0], Integer.parseInt(parts[1])))
                .toList();
        Semaphore slots = new Semaphore(OPENING);
        try {
            while (sessions.size() < count && slots.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                IdleSession session = new IdleSession(bootstrap, servers, sessions.size(), timeout, slots::release);
                sessions.add(session);
                eventLoop.execute(session::connect);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while opening sessions", e);
        }
        awaitReconnected();
        return count(session -> session.state() == IdleSession.State.READY);
    }

    /** Waits, for a limited time, until each session is either ready or expired. */
    public void awaitReconnected() {
        awaitAtMost(() -> count(session -> session.state() == IdleSession.State.CONNECTING) == 0);
    }

    /** Returns the number of sessions that a server has reported as expired. */
    public int expired() {
        return count(session -> session.state() == IdleSession.State.EXPIRED);
    }

    /** Returns the {@link System#nanoTime} at which a session last became ready. */
    public long lastResumedNanos() {
        return sessions.stream().mapToLong(IdleSession::readyNanos).max().orElse(0);
    }

    /** Writes the watched znode through one node, and waits for a limited time until all live sessions have the event. */
    public Change changeWatchedNode(String endpoint) {
        return withClient(endpoint, client -> {
            long start = System.nanoTime();
            client.setData(IdleSession.WATCHED, new byte[0], -1);
            Predicate<IdleSession> notified = session -> session.notifiedNanos() > start;
            awaitAtMost(() ->
                    count(notified.or(session -> session.state() == IdleSession.State.EXPIRED)) == sessions.size());
            long last = sessions.stream().mapToLong(IdleSession::notifiedNanos).reduce(start, Math::max);
            int ephemeralNodes = client.exists(IdleSession.PARENT, false).getNumChildren();
            return new Change(last - start, count(notified), ephemeralNodes);
        });
    }

    /** Closes the connections, and leaves the sessions to expire. */
    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private int count(Predicate<IdleSession> condition) {
        return (int) sessions.stream().filter(condition).count();
    }

    /** A timeout is a result of the benchmark, so it throws nothing. */
    private static void awaitAtMost(BooleanSupplier condition) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() < deadline) {
            Await.sleep(Duration.ofMillis(50));
        }
    }

    private interface Requests<T> {
        T send(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    private static <T> T withClient(String endpoint, Requests<T> requests) {
        try (SessionPool pool = new SessionPool(List.of(endpoint), 1)) {
            pool.awaitConnected();
            return requests.send(pool.of(0));
        } catch (KeeperException e) {
            throw new IllegalStateException("a request to " + endpoint + " failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a request to " + endpoint, e);
        }
    }
}
