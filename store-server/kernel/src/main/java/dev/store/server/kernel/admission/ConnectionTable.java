package dev.store.server.kernel.admission;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.AttributeKey;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client connections of all ports. It keeps them within the member's memory and file limit, and keeps room for vital work.
 *
 * <p>Any work may hold the room of {@code capacity} connections. Changes get a quarter of the reserve in addition, and heartbeats half. Over the capacity,
 * each new connection closes those that have been idle longest. Their clients reconnect when they have a call. So the rest of the reserve
 * stays free for clients that come to be served, or to be told that the member is full. Thread-safe.
 */
public final class ConnectionTable {
    private static final AttributeKey<Entry> ENTRY = AttributeKey.valueOf("store-connection");

    /** A new connection has this long to make its first call. */
    private static final long MIN_IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    /** An application without room has this long to open its next heartbeat stream. */
    private static final long RETRY_NANOS = Duration.ofSeconds(3).toNanos();

    /** A heartbeat usually follows a registration, or a heartbeat that has timed out, within this time. */
    private static final long RESERVED_NANOS = Duration.ofSeconds(10).toNanos();

    /** The files that are left to storage, members and health checks. */
    private static final int OTHER_FILES = 1_500;

    private static final int CLOSE_MILLIS = 250;

    /** This many active HTTP connections come on top of the wanted number, so that they take no room from gRPC. */
    private static final int HTTP_CONNECTIONS = 10_000;

    /** The protocol of a call. */
    public enum Protocol {
        GRPC,
        HTTP,
        ZOOKEEPER
    }

    private enum State {
        /** It has made no call yet. */
        NEW,
        /** It has no call in flight, and no room. */
        IDLE,
        /** It has a call in flight, and holds room. It may do everything. */
        ACTIVE,
        /** It has no call in flight, but holds room for its next heartbeat. */
        RESERVED,
        /** It sends heartbeats without room. Such connections take turns: the oldest is closed if a new one finds no other place. */
        OVERFLOW,
        /** It was closed to make room, and still holds a file. */
        CLOSING,
        /** It is closed, or is a member's or an operator's, and needs no room. */
        UNCOUNTED
    }

    /** One connection. Guarded by the table. */
    private static final class Entry {
        final Channel connection;
        State state = State.UNCOUNTED;
        long sinceNanos;
        Protocol protocol = Protocol.GRPC;
        int calls;

        /** Whether it has registered or sent a heartbeat since it was last idle for long. */
        boolean application;

        Entry(Channel connection) {
            this.connection = connection;
        }
    }

    private final long capacityOfFiles;
    private final int maxClosing;
    private final int maxGrpcClients;
    private final LoadMonitor load;
    private final LongSupplier nanoClock;

    // All guarded by this.
    /** The connections in each counted state, in the order in which they entered it. */
    private final Map<State, Set<Entry>> states = new EnumMap<>(State.class);

    /** The connections that count against {@link #maxGrpcClients}, whether they are idle or not. */
    private final Set<Entry> grpcClients = new HashSet<>();

    private int wanted;
    private int reserve;
    private int activeWithHttp;

    /** The connections between {@link #tryOpen} and {@link #track}. */
    private int arriving;

    /**
     * @param wanted the capacity, unless the file limit is too low for it
     * @param maxGrpcClients a lower limit that the operator has set; 0 for none
     */
    public ConnectionTable(int wanted, int maxGrpcClients, long fileLimit, LoadMonitor load, LongSupplier nanoClock) {
        long files = fileLimit - Math.min(OTHER_FILES, fileLimit / 2);
        this.wanted = wanted;
        this.maxGrpcClients = maxGrpcClients;
        this.capacityOfFiles = files / 6 * 5;
        this.reserve = (int) Math.min(wanted, capacityOfFiles) / 5;
        this.maxClosing = (int) (fileLimit - files) / 3;
        this.load = load;
        this.nanoClock = nanoClock;
        EnumSet.range(State.NEW, State.CLOSING).forEach(state -> states.put(state, new LinkedHashSet<>()));
    }

    /** The number of files that this process may open. */
    public static long fileLimit() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        return files > 0 ? files : Integer.MAX_VALUE;
    }

    /** Lowers the default capacity, because a connection with TLS takes about 7 KB more. */
    public synchronized void allowForTls() {
        if (maxGrpcClients == 0) {
            wanted = wanted / 13 * 11;
            reserve = Math.min(reserve, wanted / 5);
        }
    }

    /** The number of connections whose room ordinary work may hold. */
    public synchronized int capacity() {
        return (int) Math.min(capacityOfFiles, (long) wanted + Math.min(HTTP_CONNECTIONS, activeWithHttp));
    }

    /** The number of open client connections. */
    public synchronized int size() {
        return arriving
                + holdingRoom()
                + in(State.NEW).size()
                + in(State.IDLE).size()
                + in(State.OVERFLOW).size();
    }

    /** Counts a new connection, or returns false if it must be closed. Afterwards call either {@link #track} or {@link #abandon}. */
    public synchronized boolean tryOpen() {
        endReservations();
        // Two for one, so that the number falls back to the capacity.
        for (int i = 0; i < 2 && size() >= capacity(); i++) {
            nextToEvict().ifPresent(entry -> {
                if (entry.application) {
                    load.noteDelay();
                }
                move(entry, State.CLOSING);
                evict(entry.connection, in(State.CLOSING).size() < maxClosing / 4 ? CLOSE_MILLIS : 0);
            });
        }
        if (size() >= capacity() + reserve || in(State.CLOSING).size() >= maxClosing) {
            load.noteDelay();
            return false;
        }
        arriving++;
        return true;
    }

    private Optional<Entry> nextToEvict() {
        // With the reserve used up, a client that has had its response makes room at once.
        boolean full = size() >= capacity() + reserve;
        long idleNanos = full ? 0 : MIN_IDLE_NANOS;
        Stream<Entry> idle = in(State.IDLE).stream()
                .limit(full ? reserve : 1)
                .filter(entry -> hadTime(entry, entry.application ? RETRY_NANOS : idleNanos))
                .limit(1);
        return Stream.concat(idle, oldest(State.NEW, MIN_IDLE_NANOS).stream())
                .min(Comparator.comparingLong(entry -> entry.sinceNanos))
                .or(() -> oldest(State.OVERFLOW, MIN_IDLE_NANOS).filter(entry -> full));
    }

    private static void evict(Channel connection, int graceMillis) {
        // gRPC's own graceful close sets a timer, which would keep the closed connection in memory for 10 s.
        connection.eventLoop().execute(() -> {
            ChannelHandlerContext context = connection.pipeline().context(GrpcHttp2ConnectionHandler.class);
            if (context != null && context.handler() instanceof Http2ConnectionHandler grpc) {
                var _ = grpc.goAway(
                        context,
                        grpc.connection().remote().lastStreamCreated(),
                        Http2Error.NO_ERROR.code(),
                        Unpooled.EMPTY_BUFFER,
                        context.newPromise());
                context.flush();
            } else {
                var _ = connection.close();
            }
        });
        var _ = connection
                .eventLoop()
                .schedule(
                        () -> connection.unsafe().close(connection.voidPromise()), graceMillis, TimeUnit.MILLISECONDS);
    }

    /** Stops counting a connection that is not going to be tracked. */
    public synchronized void abandon() {
        arriving--;
    }

    /** Tracks a counted connection until it closes. It must be registered with its event loop. */
    public synchronized void track(Channel connection) {
        arriving--;
        Entry entry = entry(connection);
        move(entry, connection.isOpen() ? State.NEW : State.UNCOUNTED);
    }

    /** Whether the table knows a connection. */
    public static boolean isTracked(Channel connection) {
        return connection.attr(ENTRY).get() != null;
    }

    private Entry entry(Channel connection) {
        if (!isTracked(connection)) {
            Entry entry = new Entry(connection);
            connection.attr(ENTRY).set(entry);
            connection.closeFuture().addListener(done -> closed(entry));
        }
        return connection.attr(ENTRY).get();
    }

    private synchronized void closed(Entry entry) {
        move(entry, State.UNCOUNTED);
        grpcClients.remove(entry);
    }

    /**
     * Counts a call until {@link #end}.
     *
     * @param connection null for a call within the process
     * @throws StoreException with {@code OVERLOADED} if there is no room for this class of work
     */
    public synchronized void begin(@Nullable Channel connection, WorkClass work, Protocol protocol) {
        if (connection == null) {
            return;
        }
        Entry entry = entry(connection);
        if (maxGrpcClients > 0 && protocol == Protocol.GRPC && work != WorkClass.MEMBER && connection.isOpen()) {
            countGrpcClient(entry, work);
        }
        switch (entry.state) {
            case NEW, IDLE, OVERFLOW -> admit(entry, work, protocol);
            case RESERVED -> move(entry, State.ACTIVE);
            case ACTIVE, CLOSING, UNCOUNTED -> {}
        }
        entry.application |=
                protocol == Protocol.GRPC && (work == WorkClass.HEARTBEAT || work == WorkClass.REGISTRATION);
        entry.calls++;
    }

    /** Clients keep their connections, so one that was opened over the limit takes a place as soon as one is free. */
    private void countGrpcClient(Entry entry, WorkClass work) {
        if (grpcClients.size() < maxGrpcClients) {
            grpcClients.add(entry);
        } else if (!work.isVital() && !grpcClients.contains(entry)) {
            throw refusal("connections: more than " + maxGrpcClients + " (expected: at most " + maxGrpcClients
                    + " on this member, or a larger client.max-connections)");
        }
    }

    private void admit(Entry entry, WorkClass work, Protocol protocol) {
        endReservations();
        int limit = switch (work) {
            case MEMBER, ADMINISTRATION -> Integer.MAX_VALUE;
            case HEARTBEAT -> capacity() + reserve / 2;
            case REGISTRATION, CHANGE -> capacity() + reserve / 4;
            case SUBSCRIPTION -> capacity();
        };
        if (holdingRoom() < limit) {
            entry.protocol = protocol;
            move(entry, State.ACTIVE);
        } else if (work == WorkClass.HEARTBEAT) {
            move(entry, State.OVERFLOW);
        } else {
            if (entry.state == State.NEW) {
                move(entry, State.IDLE);
            }
            throw refusal("connections in use: " + capacity()
                    + " (expected: fewer on this member, or a larger heap and file limit)");
        }
    }

    private StoreException refusal(String message) {
        StoreException error = new StoreException(ErrorCode.OVERLOADED, message);
        load.noteRefusal(error);
        return error;
    }

    /** Ends a call that {@link #begin} has admitted. */
    public synchronized void end(@Nullable Channel connection) {
        Entry entry = connection == null ? null : entry(connection);
        if (entry != null && --entry.calls == 0 && (entry.state == State.ACTIVE || entry.state == State.OVERFLOW)) {
            // Without a reservation, the member would register far more applications than it has room for.
            move(entry, entry.state == State.ACTIVE && entry.application ? State.RESERVED : State.IDLE);
        }
    }

    private void endReservations() {
        for (Entry entry; (entry = oldest(State.RESERVED, RESERVED_NANOS).orElse(null)) != null; ) {
            entry.application = false;
            move(entry, State.IDLE);
        }
    }

    private void move(Entry entry, State next) {
        if (entry.state == next) {
            return;
        }
        if (entry.protocol == Protocol.HTTP) {
            activeWithHttp += (next == State.ACTIVE ? 1 : 0) - (entry.state == State.ACTIVE ? 1 : 0);
        }
        if (entry.state != State.UNCOUNTED) {
            in(entry.state).remove(entry);
        }
        if (next != State.UNCOUNTED) {
            in(next).add(entry);
        }
        entry.state = next;
        entry.sinceNanos = nanoClock.getAsLong();
    }

    private int holdingRoom() {
        return in(State.ACTIVE).size() + in(State.RESERVED).size();
    }

    private Set<Entry> in(State state) {
        return Objects.requireNonNull(states.get(state));
    }

    /** The connection that entered a state first, if that was long enough ago. */
    private Optional<Entry> oldest(State state, long nanos) {
        Set<Entry> entries = in(state);
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(entries.iterator().next()).filter(entry -> hadTime(entry, nanos));
    }

    private boolean hadTime(Entry entry, long nanos) {
        return nanoClock.getAsLong() - entry.sinceNanos >= nanos;
    }
}
