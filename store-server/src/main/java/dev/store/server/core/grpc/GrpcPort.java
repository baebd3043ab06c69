package dev.store.server.core.grpc;

import dev.store.api.Limits;
import dev.store.server.core.tls.NodeTls;
import dev.store.server.settings.ClientSettings;
import dev.store.server.settings.Endpoint;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC port. Calls are handled on the event loops themselves, which saves a hand-over for each, and is why nothing
 * that handles them may block.
 */
public final class GrpcPort {
    /** The transport's bound for one message; requests are held to {@link Limits#REQUEST_BYTES} with a better error. */
    private static final int MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

    /** The limit for the headers of a request, on gRPC and HTTP. A JWT with hundreds of groups must fit. */
    public static final int MAX_HEADER_BYTES = 64 * 1024;

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** Header that names the address for which a part of this process makes a call. */
    public static final Metadata.Key<String> FOR = Callers.FOR;

    /** Header with which a protocol adapter of this process names its interface. */
    public static final Metadata.Key<String> INTERFACE = Callers.INTERFACE;

    /** Header with which a protocol adapter of this process names the HTTP request that it serves. */
    public static final Metadata.Key<String> ROUTE = Callers.ROUTE;

    /** How often members ping each other on this port. */
    public static final Duration MEMBERS_PING = Duration.ofSeconds(10);

    /**
     * How much of a connection is framed before it is written (WeightedFairQueueByteDistributor asks the channel how much it
     * takes). With Netty's 64 KiB a list of a thousand keys, or a response of a watch, takes several rounds.
     */
    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(256 << 10, 512 << 10);

    private final NettyServerBuilder builder;
    private final Gate gate;
    /** What each call of a public service must pass, the last one first. */
    private final List<ServerInterceptor> checks = new ArrayList<>();

    /** What each call of another member must pass, the last one first. */
    private final List<ServerInterceptor> memberChecks = new ArrayList<>();

    private List<ServerInterceptor> tracing = List.of();
    private final CallFigures figures = new CallFigures();
    private final FailureInterceptor failures = new FailureInterceptor(figures);
    private final ConnectionLimit connections;
    private final Connections open = new Connections();
    private final OpenCalls calls = OpenCalls.ofHeap();
    private final LargeAnswers answers;
    private final List<String> services = new ArrayList<>();
    private final List<ServerServiceDefinition> guarded = new ArrayList<>();

    /**
     * Prepares the port.
     *
     * @param eventLoops accept connections and handle calls
     * @param maxRequestBytes largest request of the public services
     * @param gate is passed by all their calls
     */
    public GrpcPort(ClientSettings settings, EventLoopGroup eventLoops, long maxRequestBytes, Gate gate) {
        this.gate = gate;
        Endpoint listen = settings.listen();
        checks.add(new RequestSizeInterceptor(maxRequestBytes));
        connections = new ConnectionLimit(settings.maxConnections());
        answers = new LargeAnswers(AnswerMemory.ofProcess(), open::cutOff, LargeAnswers.PATIENCE);
        builder = NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port()))
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .channelFactory(open::listener)
                .directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, SocketBuffers.ofProcess())
                .withChildOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(settings.maxCallsPerConnection())
                .handshakeTimeout(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(settings.keepaliveTime().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(permittedMillis(settings.minKeepaliveInterval()), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addTransportFilter(connections)
                .addTransportFilter(gate.transportFilter());
    }

    /** Has calls of the public services that are added from now on pass a check first. */
    public GrpcPort check(ServerInterceptor check) {
        checks.add(check);
        return this;
    }

    /** Has calls of the services for members that are added from now on pass a check first. */
    public GrpcPort checkMembers(ServerInterceptor check) {
        memberChecks.add(check);
        return this;
    }

    /**
     * Has connections that speak TLS served, and lets nobody call as a member who does not show that he is one. To be called
     * before services for members are added.
     */
    public GrpcPort serveTls(NodeTls tls) {
        open.passTls(tls);
        MemberCertificates members = new MemberCertificates(open::of, tls);
        builder.addTransportFilter(members).addTransportFilter(new CertificateName(open::of));
        return checkMembers(members);
    }

    /** Has connections that speak HTTP/1 served, where gRPC would end them. */
    public GrpcPort passHttp(HttpHandover handover) {
        open.passHttp(handover);
        return this;
    }

    /** A member that pings more often than is allowed would be cut off, with all that it has passed on. */
    static long permittedMillis(Duration wanted) {
        return Math.min(wanted.toMillis(), MEMBERS_PING.toMillis() / 2);
    }

    /** Has calls of the public services that are added from now on traced. */
    public GrpcPort trace(CallTracer tracer) {
        tracing = List.of(new TracingInterceptor(tracer));
        return this;
    }

    /** Adds a public service. */
    public GrpcPort add(BindableService service) {
        return add(service.bindService());
    }

    /** Adds a public service. Fails if one of its methods has no {@link Rule}. */
    public GrpcPort add(ServerServiceDefinition service) {
        AuthorizedHandler.requireForAll(service);
        services.add(service.getServiceDescriptor().getName());
        return addPublic(ServerInterceptors.intercept(service, checks));
    }

    /**
     * Adds a public service of another protocol.
     *
     * @param translators see each call before the checks, the last one first, so that they can tell of all failures in the terms of that protocol
     */
    public GrpcPort add(ServerServiceDefinition service, ServerInterceptor... translators) {
        AuthorizedHandler.requireForAll(service);
        services.add(service.getServiceDescriptor().getName());
        return addPublic(ServerInterceptors.intercept(ServerInterceptors.intercept(service, checks), translators));
    }

    /**
     * Adds a service for members, whose requests hold a public request and a little more. They are served however many
     * clients there are: their reads and writes depend on it.
     */
    public GrpcPort addInternal(BindableService service) {
        return addGuarded(ServerInterceptors.intercept(service, memberChecks), answers, failures);
    }

    /** What all its calls pass. */
    public Gate gate() {
        return gate;
    }

    /** The calls of clients that are under way. */
    public OpenCalls calls() {
        return calls;
    }

    /** How calls have ended, those of members too. */
    public CallFigures figures() {
        return figures;
    }

    /** Names of the public services that were added. */
    public List<String> services() {
        return List.copyOf(services);
    }

    /** Opens the port. */
    public Server start() throws IOException {
        guarded.forEach(builder::addService);
        return builder.build().start();
    }

    /**
     * Serves the same within this process, for whoever translates another protocol: without a connection, which would have a
     * limit of calls for all of his callers together, and take the place of a client.
     */
    public Server startWithin(String name) throws IOException {
        return InProcessServerBuilder.forName(name)
                .directExecutor()
                .addTransportFilter(gate.transportFilter())
                .addServices(guarded)
                .build()
                .start();
    }

    private GrpcPort addPublic(ServerServiceDefinition service) {
        List<ServerInterceptor> guards = new ArrayList<>(List.of(answers, connections, calls, failures));
        guards.addAll(tracing);
        return addGuarded(service, guards.toArray(ServerInterceptor[]::new));
    }

    private GrpcPort addGuarded(ServerServiceDefinition service, ServerInterceptor... guards) {
        // Requests are parsed below the interceptors, so that one that is no message is answered like any other
        // failure.
        // The last one named sees the call first: failures of the others are mapped too.
        guarded.add(ServerInterceptors.intercept(
                ServerInterceptors.useMarshalledMessages(service, new PassThrough()), guards));
        return this;
    }
}
