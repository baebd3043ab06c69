package dev.store.server.nacos;

import com.google.common.collect.Streams;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.TrafficSupport;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.grpc.LocalChannel;
import dev.store.server.kernel.subscription.SubscribedClients;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.nacos.wire.Payload;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A gRPC client: one TCP connection with its stream, and what the client has registered and subscribed to on it. The connection is the
 * heartbeat of those instances. Only its event loop uses it, unless a method says otherwise.
 */
final class Connection implements SubscribedClients.Client {
    /** An instance that Store has lost is registered again after its next renewal. */
    private static final long RENEWAL_NANOS = Duration.ofSeconds(4).toNanos();

    /** An idle client sends a health check every 5 to 10 s. After this silence the server asks. */
    private static final long DETECTION_NANOS = Duration.ofSeconds(11).toNanos();

    private static final long UNRESPONSIVE_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long DEAD_NANOS = Duration.ofSeconds(25).toNanos();

    /** A client may leave a member that has been slow or has failed, and then needs this long to be gone. */
    private static final long TROUBLE_NANOS = Duration.ofSeconds(30).toNanos();

    private static final long PERMIT_CHECK_NANOS = Duration.ofMinutes(1).toNanos();
    /** Go sends requests 100 ms after its setup, without waiting for an acknowledgement. */
    private static final long SETUP_WAIT_MILLIS = 2_000;

    private static final int CONNECTION_BYTES = 2_000;

    private final String id = UUID.randomUUID().toString();
    private final Shared shared;
    private final Connections.Group group;
    private final Channel channel;
    private final LocalChannel.Peer peer;
    private final CompletableFuture<Boolean> setUp = new CompletableFuture<>();
    private final Registrations registrations;
    private final ServiceSubscriptions subscriptions;
    private final Listeners listeners;
    /** Each push is in it at most once. */
    private final SequencedSet<Push> unsent = new LinkedHashSet<>(2);

    private @Nullable ServerCall<Payload, Payload> stream;
    private Runnable releaseMemory = () -> {};
    private volatile ClientInstance client;
    private volatile String version = "";
    private volatile String principal = "";
    private boolean closed;
    private long requestId;
    private long heardNanos = System.nanoTime();
    private long renewedNanos = heardNanos;
    private long permitsCheckedNanos = heardNanos;
    private long troubleNanos = heardNanos - TROUBLE_NANOS;

    /** A request of the server, which is built only when the stream has room for it. */
    interface Push {
        /** Returns null if there is nothing to send. An exception closes the connection. */
        @Nullable
        Payload next(long requestId);
    }

    private record ChangeNotice(EntryId entry) implements Push {
        @Override
        public Payload next(long requestId) {
            return Payloads.of(
                    "ConfigChangeNotifyRequest", Json.bytes(entry.writeTo(Payloads.request(requestId, "config"))));
        }
    }

    private record Detection() implements Push {
        @Override
        public Payload next(long requestId) {
            return Payloads.of("ClientDetectionRequest", Json.bytes(Payloads.request(requestId, "internal")));
        }
    }

    Connection(Shared shared, Connections.Group group, Channel channel) {
        this.shared = shared;
        this.group = group;
        this.channel = channel;
        String address = NetUtil.toAddressString(((InetSocketAddress) channel.remoteAddress()).getAddress());
        peer = new LocalChannel.Peer(address, ClientCertificateFilter.of(channel), NodeTls.isEncrypted(channel));
        client = new ClientInstance("", address, Map.of());
        registrations = new Registrations(shared, this);
        subscriptions = new ServiceSubscriptions(shared, this);
        listeners = new Listeners(
                shared,
                loop(),
                ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
                entry -> push(new ChangeNotice(entry)));
    }

    String id() {
        return id;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    LocalChannel.Peer peer() {
        return peer;
    }

    ClientInstance client() {
        return client;
    }

    String clientVersion() {
        return version;
    }

    Registrations registrations() {
        return registrations;
    }

    ServiceSubscriptions subscriptions() {
        return subscriptions;
    }

    Listeners listeners() {
        return listeners;
    }

    /** Completes on the event loop once the connection is set up or closed. It is closed if the setup does not arrive soon. */
    CompletableFuture<Boolean> whenSetUp() {
        if (!setUp.isDone()) {
            Future<?> timeout = loop().schedule(
                            () -> close(new StoreException(
                                    ErrorCode.DEADLINE_EXCEEDED, "the client has sent a request, but no setup")),
                            SETUP_WAIT_MILLIS,
                            TimeUnit.MILLISECONDS);
            var _ = setUp.thenRun(() -> timeout.cancel(false));
        }
        return setUp;
    }

    boolean isOpen() {
        return setUp.isDone() && !closed;
    }

    boolean isClosed() {
        return closed;
    }

    void requireOpen() {
        if (closed) {
            throw new StoreException(ErrorCode.NOT_READY, "the connection is closed");
        }
    }

    void attach(ServerCall<Payload, Payload> call) {
        if (stream != null) {
            throw new StoreException(ErrorCode.INVALID_ARGUMENT, "streams: 2 (expected: one on a connection)");
        }
        releaseMemory = shared.backend().reserve(CONNECTION_BYTES);
        stream = call;
        group.add(this);
    }

    void setUp(String clientIp, Fields request) {
        if (setUp.isDone()) {
            return;
        }
        client = ClientInstance.of(
                ClientInstance.address(clientIp, peer.address()),
                request.object("labels").strings());
        version = ConfigRequests.abbreviate(request.text("clientVersion"));
        if (request.node().path("abilityTable").isObject()) {
            push(number -> {
                ObjectNode ack = Payloads.request(number, "internal");
                ack.putObject("abilityTable").put("supportPersistentInstanceByGrpc", true);
                return Payloads.of("SetupAckRequest", Json.bytes(ack));
            });
        }
        setUp.complete(true);
    }

    void heard() {
        heardNanos = System.nanoTime();
    }

    /** Notes that Store has delayed or failed a request. Any later disconnection may be the client's move to another member. */
    void troubled() {
        troubleNanos = System.nanoTime();
    }

    void renewalFailed() {
        troubled();
        renewedNanos = troubleNanos - RENEWAL_NANOS;
        permitsCheckedNanos = troubleNanos - PERMIT_CHECK_NANOS;
    }

    void subscribedAs(Caller caller) {
        principal = caller.principal();
    }

    /** Any thread may call this method. */
    void push(Push push) {
        loop().execute(() -> {
            if (!closed) {
                unsent.add(push);
                flush();
            }
        });
    }

    void withdraw(Push push) {
        unsent.remove(push);
    }

    void stopListening(EntryId entry) {
        listeners.remove(entry);
        withdraw(new ChangeNotice(entry));
    }

    void flush() {
        try {
            while (stream != null && !unsent.isEmpty() && stream.isReady()) {
                Payload payload = unsent.removeFirst().next(++requestId);
                if (payload != null) {
                    stream.sendMessage(payload);
                    group.countPush();
                }
            }
        } catch (RuntimeException e) {
            close(Errors.reported(e));
        }
    }

    /** Runs once a second. It ends a connection that is dead or no longer permitted, and otherwise renews its instances when they are due. */
    void sweep(long now, boolean accessChanged, Renewals renewals) {
        if (accessChanged || now - permitsCheckedNanos >= PERMIT_CHECK_NANOS) {
            permitsCheckedNanos = now;
            Stream<Permit> permits = Streams.concat(
                    registrations.held().map(Registrations.Held::permit), subscriptions.permits(), listeners.permits());
            if (!permits.allMatch(permit -> permit.holds(shared.backend().authorizer()))) {
                close(Permit.lost());
                return;
            }
        }
        long silence = now - heardNanos;
        if (silence >= DEAD_NANOS) {
            end(
                    !mayBeMoving(),
                    new StoreException(ErrorCode.DEADLINE_EXCEEDED, "the client has sent nothing for 25 s"));
        } else if (now - renewedNanos >= RENEWAL_NANOS) {
            renewedNanos = now;
            if (silence >= DETECTION_NANOS && isOpen()) {
                push(new Detection());
            }
            if (silence < UNRESPONSIVE_NANOS) {
                registrations.held().forEach(renewals::add);
            }
        }
    }

    /** The client has closed the connection. */
    void disconnected() {
        end(!mayBeMoving(), null);
    }

    private boolean mayBeMoving() {
        return System.nanoTime() - troubleNanos < TROUBLE_NANOS || group.isTroubled();
    }

    /** Sends the client to another member. Its instances stay until it registers them there, or until their leases expire. */
    void close(StoreException cause) {
        end(false, cause);
    }

    private void end(boolean deregister, @Nullable StoreException cause) {
        if (closed) {
            return;
        }
        closed = true;
        setUp.complete(false);
        group.remove(this);
        subscriptions.close();
        listeners.close();
        registrations.close(deregister);
        unsent.clear();
        releaseMemory.run();
        if (stream != null && !stream.isCancelled()) {
            stream.close(
                    cause == null ? Status.OK : Status.UNAVAILABLE.withDescription(cause.getMessage()),
                    new io.grpc.Metadata());
        }
    }

    @Override
    public TrafficSubscriber identity() {
        return TrafficSubscriber.newBuilder()
                .setPrincipal(principal)
                .setAddress(peer.address())
                .setUserAgent(version)
                .build();
    }

    @Override
    public Stream<SubscribedClients.Interest> interests() {
        return subscriptions
                .services()
                .map(key -> new SubscribedClients.Interest(
                        key.namespace(), key.service(), TrafficSupport.TRAFFIC_SUPPORT_NONE));
    }
}
