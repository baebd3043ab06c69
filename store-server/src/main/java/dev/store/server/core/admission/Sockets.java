package dev.store.server.core.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.AttributeKey;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the gRPC and HTTP connections of a member within its memory and its file limit, and keeps room for vital work.
 *
 * <p>A connection is <em>busy</em> while it has a call in flight. Ordinary work may keep {@code capacity} connections busy, and heartbeats
 * half of the reserve in addition. Over the capacity, each new connection closes those that have been idle longest. Their clients reconnect
 * when they have a call. So the rest of the reserve stays free for clients that come to be served, or to be told that the member is full.
 *
 * <p>Further heartbeats are served too, but their connections are <em>overflow</em>: the oldest is closed when a new connection finds no other
 * room. So more applications than fit take turns, and keep their instances.
 */
public final class Sockets {
    private static final AttributeKey<Usage> USAGE = AttributeKey.valueOf("store-socket-usage");

    /** A new connection has this long to make its first call. */
    private static final long MIN_IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A client whose heartbeat stream has timed out has this long to open the next one. */
    private static final long HEARTBEAT_IDLE_NANOS = Duration.ofSeconds(3).toNanos();

    /** The files that are left to storage, members and health checks. */
    private static final int OTHER_FILES = 1_500;

    private static final int CLOSE_MILLIS = 250;

    /** A heartbeat usually follows a registration, or a heartbeat that has timed out, within this time. */
    private static final int NEXT_HEARTBEAT_SECONDS = 10;

    /** This many busy HTTP connections come on top of the wanted number, so that they take no room from gRPC. */
    private static final int HTTP_CONNECTIONS = 10_000;

    private final long capacityOfFiles;

    private final int maxClosing;
    private final LongSupplier nanoClock;

    @GuardedBy("this")
    private int wanted;

    @GuardedBy("this")
    private int reserve;

    /** The connections without a call, the one that has been idle longest first. */
    @GuardedBy("this")
    private final Set<Usage> idle = new LinkedHashSet<>();

    /** The connections with a call that do not count as busy, the oldest first. */
    @GuardedBy("this")
    private final Set<Usage> overflow = new LinkedHashSet<>();

    @GuardedBy("this")
    private int open;

    /** The evicted connections that still hold a file. They do not count as open. */
    @GuardedBy("this")
    private int closing;

    @GuardedBy("this")
    private int busy;

    @GuardedBy("this")
    private int busyWithHttp;

    /** The state of one connection. Guarded by the enclosing object. */
    private static final class Usage {
        final Channel connection;
        int calls;
        long sinceNanos;
        boolean called;
        boolean registered;
        boolean sentHeartbeats;
        boolean heartbeatExpected;
        boolean busy;
        boolean http;
        boolean closed;

        Usage(Channel connection) {
            this.connection = connection;
        }
    }

    Sockets(int wanted, long fileLimit, LongSupplier nanoClock) {
        long files = fileLimit - Math.min(OTHER_FILES, fileLimit / 2);
        this.wanted = wanted;
        this.capacityOfFiles = files / 6 * 5;
        this.reserve = (int) Math.min(wanted, capacityOfFiles) / 5;
        this.maxClosing = (int) (fileLimit - files) / 3;
        this.nanoClock = nanoClock;
    }

    /** Creates a table for the wanted number of connections, or for as many as the file limit of the process allows. */
    public static Sockets withinFileLimit(int wanted) {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        return new Sockets(wanted, files > 0 ? files : Integer.MAX_VALUE, System::nanoTime);
    }

    /** Lowers the capacity, because a connection with TLS takes about 7 KB more. */
    public synchronized void allowForTls() {
        wanted = wanted / 13 * 11;
        reserve = Math.min(reserve, wanted / 5);
    }

    /** The number of connections that ordinary work may keep busy. */
    public synchronized int capacity() {
        return (int) Math.min(capacityOfFiles, (long) wanted + Math.min(HTTP_CONNECTIONS, busyWithHttp));
    }

    /** The number of open client connections. */
    public synchronized int size() {
        return open;
    }

    /** Counts a new connection, or returns false if it must be closed. Afterwards call either {@link #track} or {@link #abandon}. */
    public boolean tryOpen() {
        List<Channel> evicted = new ArrayList<>(0);
        boolean room;
        int graceMillis;
        synchronized (this) {
            // Two for one, so that the number falls back to the capacity.
            while (evicted.size() < 2) {
                Usage usage = nextToEvict();
                if (usage == null) {
                    break;
                }
                uncount(usage);
                closing++;
                evicted.add(usage.connection);
            }
            room = open < capacity() + reserve && closing < maxClosing;
            open += room ? 1 : 0;
            graceMillis = closing < maxClosing / 4 ? CLOSE_MILLIS : 0;
        }
        evicted.forEach(connection -> evict(connection, graceMillis));
        return room;
    }

    @GuardedBy("this")
    private @Nullable Usage nextToEvict() {
        if (open < capacity()) {
            return null;
        }
        boolean full = open >= capacity() + reserve;
        // With the reserve used up, a client that has had its response makes room at once.
        return idle.stream()
                .limit(full ? reserve : 1)
                .filter(usage -> usage.sentHeartbeats
                        ? hadTime(usage, HEARTBEAT_IDLE_NANOS)
                        : (full && usage.called) || hadTime(usage, MIN_IDLE_NANOS))
                .findFirst()
                .or(() -> overflow.stream().findFirst().filter(usage -> full && hadTime(usage, MIN_IDLE_NANOS)))
                .orElse(null);
    }

    private boolean hadTime(Usage usage, long nanos) {
        return nanoClock.getAsLong() - usage.sinceNanos >= nanos;
    }

    private static void evict(Channel connection, int graceMillis) {
        // gRPC's own graceful close sets a timer, which would keep the closed connection in memory for 10 s.
        connection.eventLoop().execute(() -> {
            ChannelHandlerContext context = connection.pipeline().context(GrpcHttp2ConnectionHandler.class);
            if (context != null && context.handler() instanceof Http2ConnectionHandler grpc) {
                var unused = grpc.goAway(
                        context,
                        grpc.connection().remote().lastStreamCreated(),
                        Http2Error.NO_ERROR.code(),
                        Unpooled.EMPTY_BUFFER,
                        context.newPromise());
                context.flush();
            } else {
                var unused = connection.close();
            }
        });
        var unusedTimer = connection
                .eventLoop()
                .schedule(
                        () -> connection.unsafe().close(connection.voidPromise()), graceMillis, TimeUnit.MILLISECONDS);
    }

    /** Stops counting a connection that was closed before it was tracked. */
    public synchronized void abandon() {
        open--;
    }

    /** Tracks a counted connection until it closes. It must be registered with its event loop. */
    public void track(Channel connection) {
        Usage usage = new Usage(connection);
        connection.attr(USAGE).set(usage);
        markIdle(usage);
        connection.closeFuture().addListener(done -> closed(usage));
    }

    /** Whether {@link #track} was called for a connection. */
    public static boolean isTracked(Channel connection) {
        return connection.attr(USAGE).get() != null;
    }

    private synchronized void closed(Usage usage) {
        if (usage.closed) {
            closing--;
        } else {
            uncount(usage);
        }
    }

    @GuardedBy("this")
    private void uncount(Usage usage) {
        usage.closed = true;
        overflow.remove(usage);
        idle.remove(usage);
        open--;
    }

    private synchronized void markIdle(Usage usage) {
        if (!usage.closed) {
            usage.sinceNanos = nanoClock.getAsLong();
            idle.add(usage);
        }
    }

    /**
     * Counts a call until {@link #end}.
     *
     * @param connection null for a call within the process
     * @throws StoreException with {@code OVERLOADED} if too many other connections are busy
     */
    public void begin(@Nullable Channel connection, WorkClass work) {
        begin(connection, work, false);
    }

    /** Like {@link #begin}, for an HTTP request. */
    public void beginHttp(@Nullable Channel connection, WorkClass work) {
        begin(connection, work, true);
    }

    private void begin(@Nullable Channel connection, WorkClass work, boolean http) {
        Usage usage = connection == null ? null : connection.attr(USAGE).get();
        if (usage != null && !tryBegin(usage, work, http)) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "connections in use: " + capacity()
                            + " (expected: fewer on this member, or a larger heap and file limit)");
        }
    }

    private synchronized boolean tryBegin(Usage usage, WorkClass work, boolean http) {
        usage.called = true;
        // The application may have registered on an earlier connection, or through another member.
        if (work == WorkClass.HEARTBEAT && !http) {
            usage.sentHeartbeats = true;
            usage.heartbeatExpected = true;
        }
        // A connection that got in with a heartbeat is an admitted application, and may do everything.
        if (!usage.busy) {
            int limit =
                    switch (work) {
                        case MEMBER, ADMINISTRATION -> Integer.MAX_VALUE;
                        case HEARTBEAT -> capacity() + reserve / 2;
                        case REGISTRATION, CHANGE, SUBSCRIPTION -> capacity();
                    };
            if (busy < limit) {
                busy++;
                busyWithHttp += http ? 1 : 0;
                usage.http = http;
                usage.busy = true;
                overflow.remove(usage);
            } else if (work != WorkClass.HEARTBEAT) {
                return false;
            } else if (!usage.closed && overflow.add(usage)) {
                usage.sinceNanos = nanoClock.getAsLong();
            }
            idle.remove(usage);
        }
        usage.calls++;
        return true;
    }

    /**
     * Keeps a connection busy from its first registration, which must be in flight, until its heartbeats begin. Otherwise the member would register far
     * more applications than it has room for.
     */
    public synchronized void reserveForHeartbeats(Channel connection) {
        Usage usage = connection.attr(USAGE).get();
        if (usage != null && !usage.registered) {
            usage.registered = true;
            hold(usage);
        }
    }

    /** Counts a call until the next heartbeat is due, or the connection closes. */
    @GuardedBy("this")
    private void hold(Usage usage) {
        Channel connection = usage.connection;
        usage.calls++;
        usage.heartbeatExpected = false;
        var timer = connection.eventLoop().schedule(() -> {}, NEXT_HEARTBEAT_SECONDS, TimeUnit.SECONDS);
        ChannelFutureListener cancel = closed -> timer.cancel(false);
        connection.closeFuture().addListener(cancel);
        timer.addListener(over -> {
            connection.closeFuture().removeListener(cancel);
            end(connection);
        });
    }

    /** Ends a call that {@link #begin} has admitted. */
    public void end(@Nullable Channel connection) {
        Usage usage = connection == null ? null : connection.attr(USAGE).get();
        if (usage != null) {
            synchronized (this) {
                // Under overload, heartbeat streams time out. A new application must not take the room meanwhile.
                if (usage.calls == 1 && usage.busy && usage.heartbeatExpected && !usage.closed) {
                    hold(usage);
                }
                if (--usage.calls == 0) {
                    busy -= usage.busy ? 1 : 0;
                    busyWithHttp -= usage.busy && usage.http ? 1 : 0;
                    usage.busy = false;
                    overflow.remove(usage);
                    markIdle(usage);
                }
            }
        }
    }
}
