package dev.store.server.kernel.peer;

import dev.store.api.Limits;
import dev.store.raft.FoundingCheck;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberClients;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.memory.SocketBufferAllocator;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.kernel.tls.NodeTls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC clients for calls to other members, with one connection per endpoint and {@link Lane}. */
public final class GrpcMembers implements MemberClients, AutoCloseable {
    /** The largest result of a write, and the fields around it. */
    private static final int MAX_RESPONSE_BYTES = Limits.ETCD_RESULT_BYTES + 4 * 1024 * 1024;

    private static final long KEEPALIVE_SECONDS = GrpcPort.PEER_PING_INTERVAL.toSeconds();

    private final EventLoopGroup eventLoops;
    private final EventLoopGroup memberLoop;
    private final ClusterGuard guard;
    private final PeerSettings timeout;
    private final @Nullable NodeTls tls;
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();

    /**
     * Creates the client pool. Connections are opened on first use.
     *
     * @param tls null if TLS is off
     */
    public GrpcMembers(EventLoopGroup eventLoops, ClusterGuard guard, PeerSettings timeout, @Nullable NodeTls tls) {
        this(eventLoops, eventLoops, guard, timeout, tls);
    }

    /** Creates a pool whose control connections run on an event loop of their own. */
    public GrpcMembers(
            EventLoopGroup eventLoops,
            EventLoopGroup memberLoop,
            ClusterGuard guard,
            PeerSettings timeout,
            @Nullable NodeTls tls) {
        this.memberLoop = memberLoop;
        this.eventLoops = eventLoops;
        this.guard = guard;
        this.timeout = timeout;
        this.tls = tls;
        if (tls != null) {
            // Calls in flight finish on the old connections.
            tls.whenRevoked(() -> retain(Set.of()));
        }
    }

    /** The node's event loops, on which the connections run. */
    public EventLoopGroup eventLoops() {
        return eventLoops;
    }

    @Override
    public @Nullable NodeTls tls() {
        return tls;
    }

    @Override
    public void checkFounding(FoundingCheck check) {
        guard.checkFounding(check);
    }

    @Override
    public MemberCalls at(String clientEndpoint) {
        return peer(clientEndpoint).calls;
    }

    @Override
    public void disconnect(String clientEndpoint) {
        Peer gone = peers.remove(clientEndpoint);
        if (gone != null) {
            gone.calls.close();
            gone.control.shutdown();
            gone.forwarding.shutdown();
        }
    }

    @Override
    public void runDetached(Runnable action) {
        Context.ROOT.run(action);
    }

    /** A channel to a member, for peer services other than {@link MemberCalls}. Its calls carry this cluster's id. */
    public Channel channel(String clientEndpoint) {
        ManagedChannel channel = peer(clientEndpoint).control;
        return ClientInterceptors.intercept(channel, new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withCallCredentials(guard));
            }
        });
    }

    /** The interceptor that accepts calls only from members of this cluster. */
    public ClusterGuard guard() {
        return guard;
    }

    /** Closes the connections to all endpoints except these. */
    public void retain(Set<String> clientEndpoints) {
        peers.keySet().stream()
                .filter(endpoint -> !clientEndpoints.contains(endpoint))
                .toList()
                .forEach(this::disconnect);
    }

    @Override
    public void close() {
        peers.values().forEach(peer -> {
            peer.control.shutdownNow();
            peer.forwarding.shutdownNow();
        });
        peers.clear();
        if (tls != null) {
            tls.close();
        }
    }

    private Peer peer(String clientEndpoint) {
        Peer peer = peers.computeIfAbsent(clientEndpoint, this::connect);
        peer.reconnectPolicies.forEach(ReconnectPolicy::beforeCall);
        return peer;
    }

    private Peer connect(String clientEndpoint) {
        ManagedChannel forwarding = dial(clientEndpoint, Lane.FORWARDING);
        ManagedChannel control = dial(clientEndpoint, Lane.CONTROL);
        return new Peer(
                forwarding,
                control,
                new RemoteMember(
                        clientEndpoint,
                        new RemoteMember.Connection(forwarding, eventLoops.next()),
                        new RemoteMember.Connection(control, memberLoop.next()),
                        guard,
                        timeout),
                List.of(
                        new ReconnectPolicy(forwarding, System::nanoTime),
                        new ReconnectPolicy(control, System::nanoTime)));
    }

    /** Returns a new channel to a member's client port, which the caller must shut down. */
    public ManagedChannel dial(String clientEndpoint) {
        return dial(clientEndpoint, Lane.CLIENT);
    }

    private ManagedChannel dial(String clientEndpoint, Lane lane) {
        Endpoint endpoint = Endpoint.parse(clientEndpoint);
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .eventLoopGroup(lane == Lane.CONTROL ? memberLoop : eventLoops)
                .flowControlWindow(lane.windowBytes())
                .channelType(NioSocketChannel.class)
                .withOption(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                // The JVM's proxy settings are meant for identity providers and collectors, not for members.
                .proxyDetector(address -> null)
                .directExecutor()
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry();
        SslContext encryption = tls == null ? null : tls.dialing(lane);
        return (encryption == null ? builder.usePlaintext() : builder.sslContext(encryption)).build();
    }

    private record Peer(
            ManagedChannel forwarding,
            ManagedChannel control,
            RemoteMember calls,
            List<ReconnectPolicy> reconnectPolicies) {}
}
