package dev.store.server.kernel.grpc;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.admission.LoadMonitor;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.AuthorizedHandler;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.CallerResolver;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.auth.MemberCertificateCheck;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.memory.LargeResponseInterceptor;
import dev.store.server.kernel.memory.OpenCalls;
import dev.store.server.kernel.memory.ResponseMemory;
import dev.store.server.kernel.memory.SocketBufferAllocator;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.tracing.CallTracer;
import dev.store.server.kernel.tracing.TracingInterceptor;
import dev.store.server.kernel.transport.ConnectionRegistry;
import dev.store.server.kernel.transport.ConnectionTriage;
import dev.store.server.kernel.transport.HttpHandover;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Builds and starts the gRPC server on the client port. Handlers run directly on the event loops, which saves a thread
 * hand-off per call. No handler may therefore block.
 */
public final class GrpcPort {
    /**
     * The transport's limit for one message. The lower {@link Limits#REQUEST_BYTES} is enforced separately, with a
     * clearer error.
     */
    private static final int MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

    /** The limit for the headers of a request, on gRPC and HTTP. A JWT with hundreds of groups must fit. */
    public static final int MAX_HEADER_BYTES = 64 * 1024;

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /** Header with which a protocol adapter of this process names the address of its client. */
    public static final Metadata.Key<String> CLIENT_ADDRESS = CallerResolver.CLIENT_ADDRESS;

    /** Header with which a protocol adapter of this process names its interface. */
    public static final Metadata.Key<String> INTERFACE = CallerResolver.INTERFACE;

    /** Header with which a protocol adapter of this process names the HTTP request that it serves. */
    public static final Metadata.Key<String> ROUTE = CallerResolver.ROUTE;

    /** Header with which a protocol adapter of this process says that it serves a vital request, and names its class. */
    static final Metadata.Key<String> VITAL_WORK = Metadata.Key.of("store-work", Metadata.ASCII_STRING_MARSHALLER);

    /** On the port of an adapter, the connection of a call. */
    public static final Attributes.Key<Channel> CONNECTION = Attributes.Key.create("store-connection");

    /** In the handler of a peer service, the event loop of the call's connection. */
    public static final Context.Key<EventLoop> MEMBER_LOOP = Context.key("store-member-loop");

    /** How often members ping each other on this port. */
    public static final Duration PEER_PING_INTERVAL = Duration.ofSeconds(10);

    /**
     * How many bytes of a connection are framed before they are written (WeightedFairQueueByteDistributor asks the
     * channel how much it accepts). With Netty's default of 64 KiB, a list of a thousand keys or a watch response takes
     * several rounds.
     */
    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(256 << 10, 512 << 10);

    /** With Netty's default of 16, one connection could start tens of thousands of calls before any other is read. */
    private static final int READS_PER_TURN = 2;

    private final ClientSettings settings;
    private final EventLoopGroup eventLoops;
    private final NettyServerBuilder builder;
    /** The TLS and the triage of the client port, for the ports of adapters. */
    private final List<BiConsumer<NettyServerBuilder, ConnectionRegistry>> transportOptions = new ArrayList<>();

    private final Authorizer authorizer;
    /** The interceptors of public services. The last one runs first. */
    private final List<ServerInterceptor> checks = new ArrayList<>();

    /** The interceptors of peer services. The last one runs first. */
    private final List<ServerInterceptor> memberChecks = new ArrayList<>();

    private List<ServerInterceptor> tracing = List.of();
    private final CallMetrics metrics = new CallMetrics();
    private final FailureInterceptor failures = new FailureInterceptor(metrics);
    private final ConnectionTable table;
    private final AdmissionQueue queue = new AdmissionQueue(System::nanoTime);
    private final LoadMonitor load = new LoadMonitor(queue);
    private final CallAdmission admission;
    private final ConnectionRegistry open = new ConnectionRegistry();
    private final OpenCalls calls = OpenCalls.ofHeap();
    private final LargeResponseInterceptor responses;
    private final RefusedMethods refused = new RefusedMethods();
    private final List<String> services = new ArrayList<>();
    private final List<ServerServiceDefinition> guarded = new ArrayList<>();

    /** The classes of the public methods, by full name. */
    private final Map<String, WorkClass> classes = new ConcurrentHashMap<>();

    /**
     * Configures the port without opening it.
     *
     * @param eventLoops the threads that accept connections and handle calls
     * @param maxRequestBytes the size limit for requests to public services
     * @param authorizer the authorizer of all calls to public services
     */
    public GrpcPort(ClientSettings settings, EventLoopGroup eventLoops, long maxRequestBytes, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.settings = settings;
        this.eventLoops = eventLoops;
        checks.add(new RequestSizeInterceptor(maxRequestBytes));
        int byHeap = ClientSettings.connectionsOfHeap();
        int chosen = settings.maxConnections() == byHeap ? 0 : settings.maxConnections();
        table = new ConnectionTable(
                Math.max(byHeap, chosen), chosen, ConnectionTable.fileLimit(), load, System::nanoTime);
        admission = new CallAdmission(open, table, queue, calls, load, this::workClass);
        load.watch(eventLoops);
        responses = new LargeResponseInterceptor(
                ResponseMemory.ofProcess(), open::disconnect, LargeResponseInterceptor.TIMEOUT);
        builder = transport(settings.listen(), open)
                .fallbackHandlerRegistry(refused)
                .addTransportFilter(authorizer.transportFilter());
    }

    private NettyServerBuilder transport(Endpoint listen, ConnectionRegistry connections) {
        return NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port()))
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .channelFactory(connections::listener)
                .directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                .withChildOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_PER_TURN))
                .withChildOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                // A fixed window. To tune it, gRPC would answer almost every heartbeat with a ping.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(settings.maxCallsPerConnection())
                .handshakeTimeout(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(settings.keepaliveTime().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(permittedMillis(settings.minKeepaliveInterval()), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    /** Serves new connections of members first, and those of clients at the pace of the event loops. */
    public GrpcPort enableTriage(NodeThreads threads) {
        ConnectionTriage triage = new ConnectionTriage(threads, table, queue, open::handshakesWait);
        return configure((server, connections) -> server.bossEventLoopGroup(threads.acceptLoop())
                .workerEventLoopGroup(threads.acceptLoop())
                .channelFactory(() -> connections.listener(triage)));
    }

    private GrpcPort configure(BiConsumer<NettyServerBuilder, ConnectionRegistry> option) {
        option.accept(builder, open);
        transportOptions.add(option);
        return this;
    }

    /** Adds an interceptor to the public services that are added after this call. */
    public GrpcPort check(ServerInterceptor check) {
        checks.add(check);
        return this;
    }

    /** Adds an interceptor to the peer services that are added after this call. */
    public GrpcPort checkMembers(ServerInterceptor check) {
        memberChecks.add(check);
        return this;
    }

    /** Enables TLS, and requires a member certificate for peer calls. Call it before adding peer services. */
    public GrpcPort enableTls(NodeTls tls) {
        configure((_, connections) -> connections.enableTls(tls));
        table.allowForTls();
        MemberCertificateCheck members = new MemberCertificateCheck(open::of, tls);
        builder.addTransportFilter(members).addTransportFilter(new ClientCertificateFilter(open::of));
        return checkMembers(members);
    }

    /** Enables HTTP/1 on this port. Without it, gRPC closes HTTP/1 connections. */
    public GrpcPort enableHttp(HttpHandover handover) {
        open.enableHttp(handover);
        return this;
    }

    /**
     * The shortest ping interval that the server permits. It must allow the pings of members, or their connections
     * would be closed with all forwarded requests.
     */
    static long permittedMillis(Duration wanted) {
        return Math.min(wanted.toMillis(), PEER_PING_INTERVAL.toMillis() / 2);
    }

    /** Enables tracing for the public services that are added after this call. */
    public GrpcPort trace(CallTracer tracer) {
        tracing = List.of(new TracingInterceptor(tracer));
        return this;
    }

    /** Adds a public service. */
    public GrpcPort add(BindableService service) {
        return add(service.bindService());
    }

    /** Adds a public service. Fails if one of its methods has no {@link dev.store.server.kernel.auth.MethodPermission}. */
    public GrpcPort add(ServerServiceDefinition service) {
        register(service);
        return addPublic(ServerInterceptors.intercept(service, checks));
    }

    /**
     * Adds a public service of another protocol.
     *
     * @param translators interceptors that run before the checks, the last one first, so that they can translate every
     *     failure to the errors of that protocol
     */
    public GrpcPort add(ServerServiceDefinition service, ServerInterceptor... translators) {
        register(service);
        return addPublic(ServerInterceptors.intercept(ServerInterceptors.intercept(service, checks), translators));
    }

    /**
     * Adds a peer service. Its requests may be slightly larger than the public requests that they wrap. Connection and
     * call limits do not apply, because clients' reads and writes depend on peer calls.
     */
    public GrpcPort addInternal(BindableService service) {
        ServerServiceDefinition bound = service.bindService();
        // A peer call can carry a forwarded write.
        bound.getServiceDescriptor().getMethods().forEach(responses::addWrite);
        return addGuarded(
                ServerInterceptors.intercept(bound, memberChecks), responses, admission.forMembers(), failures);
    }

    /** Fails the calls of unknown methods whose full names begin with a prefix. Anyone may see the error. */
    public void refuse(String prefix, StoreException error) {
        refused.add(prefix, error);
    }

    /** The authorizer of this port. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** The client calls in flight. */
    public OpenCalls calls() {
        return calls;
    }

    /** The client connections of all ports. */
    public ConnectionTable connectionTable() {
        return table;
    }

    /** The queue of all ports' new connections and subscriptions. */
    public AdmissionQueue queue() {
        return queue;
    }

    /** The monitor of all ports' load. */
    public LoadMonitor load() {
        return load;
    }

    /** The call metrics, including peer calls. */
    public CallMetrics metrics() {
        return metrics;
    }

    /** The class of work that a public method has declared. */
    public WorkClass workClass(MethodDescriptor<?, ?> method) {
        return classes.getOrDefault(method.getFullMethodName(), WorkClass.CHANGE);
    }

    /** The names of the public services that were added. */
    public List<String> services() {
        return List.copyOf(services);
    }

    /** Opens the port. */
    public Server start() throws IOException {
        guarded.forEach(builder::addService);
        return builder.build().start();
    }

    /**
     * Starts an in-process server with the same services, for protocol adapters. A network connection would put all of
     * an adapter's clients under one connection's call limit, and would use a client's connection slot.
     */
    public Server startInProcess(String name) throws IOException {
        return InProcessServerBuilder.forName(name)
                .directExecutor()
                .addTransportFilter(authorizer.transportFilter())
                .addServices(guarded)
                .build()
                .start();
    }

    /**
     * Opens a port of an adapter, with the TLS, the limits and the metrics of the client port. It is for a protocol whose credentials
     * are inside its messages: the port authorizes nothing, so the services must do that with a {@link LocalChannel}.
     */
    public Server startForAdapter(Endpoint listen, Map<ServerServiceDefinition, WorkClass> served) throws IOException {
        ConnectionRegistry connections = new ConnectionRegistry();
        NettyServerBuilder server = transport(listen, connections).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes transport) {
                Channel connection = connections.of(transport);
                return connection == null
                        ? transport
                        : transport.toBuilder().set(CONNECTION, connection).build();
            }
        });
        transportOptions.forEach(option -> option.accept(server, connections));
        ServerInterceptor large = new LargeResponseInterceptor(
                ResponseMemory.ofProcess(), connections::disconnect, LargeResponseInterceptor.TIMEOUT);
        served.forEach((service, work) -> server.addService(intercepted(
                service, large, new CallAdmission(connections, table, queue, calls, load, _ -> work), failures)));
        return server.build().start();
    }

    private void register(ServerServiceDefinition service) {
        AuthorizedHandler.requireForAll(service);
        services.add(service.getServiceDescriptor().getName());
        for (var method : service.getMethods()) {
            AuthorizedHandler<?, ?> handler = (AuthorizedHandler<?, ?>) method.getServerCallHandler();
            classes.put(method.getMethodDescriptor().getFullMethodName(), handler.work());
            if (handler.mayWrite()) {
                responses.addWrite(method.getMethodDescriptor());
            }
        }
    }

    private GrpcPort addPublic(ServerServiceDefinition service) {
        List<ServerInterceptor> guards = new ArrayList<>(List.of(responses, admission, failures));
        guards.addAll(tracing);
        return addGuarded(service, guards.toArray(ServerInterceptor[]::new));
    }

    private GrpcPort addGuarded(ServerServiceDefinition service, ServerInterceptor... guards) {
        guarded.add(intercepted(service, guards));
        return this;
    }

    private static ServerServiceDefinition intercepted(ServerServiceDefinition service, ServerInterceptor... guards) {
        // Requests are parsed inside the interceptors, so that a malformed request is handled like any other failure.
        // The last interceptor sees the call first, so it also maps the failures of the others.
        return ServerInterceptors.intercept(
                ServerInterceptors.useMarshalledMessages(service, new PassThroughMarshaller()), guards);
    }
}
