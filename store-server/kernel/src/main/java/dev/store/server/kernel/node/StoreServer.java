package dev.store.server.kernel.node;

import dev.store.api.v1.AccessMode;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.consensus.recovery.DamageHandler;
import dev.store.raft.consensus.recovery.FatalHandler;
import dev.store.server.kernel.admission.LoadMonitor;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.NetworkExposure;
import dev.store.server.kernel.auth.ObservedDenials;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.grpc.ReadinessInterceptor;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServerReflectionServices;
import dev.store.server.kernel.grpc.SubscriptionInterceptor;
import dev.store.server.kernel.health.HealthMonitor;
import dev.store.server.kernel.health.HealthProbes;
import dev.store.server.kernel.http.AllowedHosts;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.http.LazyHttpServer;
import dev.store.server.kernel.memory.MemoryBudget;
import dev.store.server.kernel.memory.MemoryUse;
import dev.store.server.kernel.metrics.MetricsEndpoint;
import dev.store.server.kernel.metrics.MetricsSource;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.Product;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.multiplex.SubscriptionModule;
import dev.store.server.kernel.peer.ClusterGuard;
import dev.store.server.kernel.peer.ForwardingService;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.peer.MemberSecret;
import dev.store.server.kernel.peer.MemberService;
import dev.store.server.kernel.peer.PeerCallbackAuthenticator;
import dev.store.server.kernel.peer.PeerCallbackService;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.LeaderLossDetector;
import dev.store.server.kernel.records.RecordFeed;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.records.TrustedClock;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.snapshot.SnapshotStreams;
import dev.store.server.kernel.subscription.Topics;
import dev.store.server.kernel.tls.NodeTls;
import io.grpc.Channel;
import io.grpc.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running node: its replica, its ports with the services of all modules, and its background jobs. */
public final class StoreServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreServer.class);

    private final ServerSettings settings;
    private final NodeThreads threads;
    private final GrpcMembers members;
    private final Replica replica;
    private final RecordFeed feed;
    private final List<ServerModule> modules;
    private final ReadPool reads;
    private final HealthMonitor health;
    private final Server port;
    private final ForwardingService forwarding;
    private final LazyHttpServer lazyHttp;
    private final NodeHttp http;
    private final NodeTracing tracing;
    private final ServerContext context;
    private final GrpcPort grpc;

    /** The replica, and the feed of its changes to the views. */
    private record State(Replica replica, RecordFeed feed) {}

    private StoreServer(
            NodeStatusReporter.Build build,
            ServerSettings settings,
            NodeThreads threads,
            GrpcMembers members,
            State state,
            List<ServerModule> modules,
            ExposureGuard exposureGuard)
            throws IOException {
        this.settings = settings;
        this.threads = threads;
        this.members = members;
        this.replica = state.replica();
        this.feed = state.feed();
        this.modules = modules;
        reads = new ReadPool(settings.limits().readThreads(), settings.limits().readQueue());
        Authorizer authorizer = Authorizer.of(replica, exposureGuard.exposure());
        grpc = new GrpcPort(
                        settings.client(),
                        threads.eventLoops(),
                        settings.limits().requestBytes(),
                        authorizer)
                .enableTriage(threads)
                .check(new ReadinessInterceptor(replica::info, exposureGuard::deniesAll))
                .checkMembers(members.guard());
        grpc.check(new SubscriptionInterceptor(grpc::workClass, replica::isLeftBehind));
        NodeTls tls = members.tls();
        if (tls != null) {
            grpc.enableTls(tls);
        }
        grpc.addInternal(new PeerCallbackService(members.guard()))
                .checkMembers(new PeerCallbackAuthenticator(
                        () -> needsPeerCallback(authorizer) && !exposureGuard.looksOpen(), this::member));
        context = context(authorizer, statusReporter(build));
        HttpPort routes = new HttpPort(grpc, () -> replica.info().ready(), tls).allowHosts(AllowedHosts.of(settings));
        routes.add(metrics(context, tls));
        tracing = new NodeTracing(settings, build.version());
        tracing.install(grpc, routes, replica);
        Ports ports = new Ports(grpc, routes, new Topics());
        for (ServerModule module : modules) {
            module.open(context, ports);
        }
        MemberService memberService = new MemberService(replica.localCalls(), context.statusReporter()::complete);
        grpc.addInternal(memberService);
        forwarding = new ForwardingService(memberService::serve, threads.eventLoops());
        grpc.addInternal(forwarding);
        health = new HealthMonitor(replica, grpc.services());
        lazyHttp =
                new LazyHttpServer(routes.add(new HealthProbes(replica, health, members.guard()::meetsAnotherHistory)));
        grpc.enableHttp(lazyHttp.handover()).add(health.service());
        ServerReflectionServices.services().forEach(grpc::add);
        port = grpc.start();
        http = new NodeHttp(tls, lazyHttp.handover(), threads.eventLoops());
        openOtherPorts(routes);
        lazyHttp.openOnceReady(() -> replica.info().ready(), grpc.load()::connectionsWait, threads.timer());
        startJobs(grpc.load());
    }

    /**
     * Whether peers must be authenticated by callback: access control is enforced, but member certificates are not
     * required.
     */
    private boolean needsPeerCallback(Authorizer authorizer) {
        NodeTls tls = members.tls();
        return authorizer.table().mode() == AccessMode.ACCESS_MODE_ENFORCE && (tls == null || tls.acceptsPlaintext());
    }

    private @Nullable Channel member(String name) {
        return replica.info().members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .map(member -> members.channel(member.clientEndpoint()))
                .orElse(null);
    }

    private MetricsEndpoint metrics(ServerContext context, @Nullable NodeTls tls) {
        List<MetricsSource> parts = new ArrayList<>();
        modules.forEach(module -> parts.add(module::measure));
        parts.add(metrics -> metrics.gauge(
                        "store_client_connections",
                        "Open gRPC, HTTP and ZooKeeper connections of clients.",
                        grpc.connectionTable().size())
                .gauge(
                        "store_client_connections_max",
                        "Connections that the settings, the heap and the file limit allow.",
                        Math.min(
                                settings.client().maxConnections(),
                                grpc.connectionTable().capacity())));
        if (tls != null) {
            parts.add(metrics -> metrics.gauge(
                    "store_certificate_expiry_timestamp_seconds",
                    "Earliest expiry of the certificates that this node needs.",
                    tls.expiresAt().getEpochSecond()));
        }
        return new MetricsEndpoint(replica, context.statusReporter(), grpc.metrics(), context.authorizer(), parts);
    }

    private void startJobs(LoadMonitor load) {

        LeaderLossDetector leaderLoss = new LeaderLossDetector(
                () -> replica.info().leader() != null,
                replica::isLeftBehind,
                System::nanoTime,
                cause -> modules.forEach(module -> module.onLeaderLost(cause)));
        threads.every(Duration.ofMillis(250), "health", health::check);
        threads.every(LoadMonitor.INTERVAL, "load", () -> {
            if (feed.reached() < 0) {
                // The heartbeats of instances wait until the views are loaded.
                load.noteBacklog();
            }
            replica.setClientLoad(load.check());
        });
        threads.every(Duration.ofSeconds(1), "ages", context.clock()::observe);
        threads.every(
                Duration.ofMinutes(1), "save ages", () -> threads.background().execute(context.clock()::save));
        threads.every(Duration.ofSeconds(10), "connections", this::disconnectRemovedMembers);
        threads.every(Duration.ofSeconds(1), "cut off", leaderLoss);
    }

    /**
     * Starts a node. Returns when the client port is open, which can be before a leader is elected.
     *
     * @param fatal called when the node must shut down
     * @param more modules to run in addition to those of the product's features
     * @throws IOException if the port cannot be opened
     */
    public static StoreServer start(
            Product product, ServerSettings settings, FatalHandler fatal, List<ServerModule> more) throws IOException {
        NetworkExposure exposure = NetworkExposure.of(settings);
        exposure.plaintextRefusal().ifPresent(reason -> {
            throw new StartFailure(ExitCode.BAD_SETTINGS, reason);
        });
        product.checkBeforeStart(settings);
        NodeTls tls = NodeTls.open(
                settings.tls(), settings.node().name(), settings.access().svidAuthorities());
        NodeThreads threads = new NodeThreads();
        List<ServerModule> modules = Stream.of(
                        product.modules(settings, threads), List.of(new SubscriptionModule()), more)
                .<ServerModule>flatMap(List::stream)
                .toList();
        DamageHandler handler = new DamageHandler(fatal);
        RecordFeed feed = new RecordFeed(
                modules.stream().flatMap(module -> module.views().stream()).toList(),
                failure -> handler.fatal("an in-memory view failed", failure));
        RatisStarter starter = new RatisStarter(
                handler,
                threads,
                feed,
                product.build().version(),
                () -> modules.stream()
                        .flatMap(module -> module.earlierCluster(settings).stream())
                        .findFirst());
        String secret = MemberSecret.of(settings.node().data());
        GrpcMembers members = new GrpcMembers(
                threads.eventLoops(),
                threads.memberLoop(),
                new ClusterGuard(settings.cluster().id(), settings.node().name(), secret),
                settings.peer(),
                tls);
        Replica replica = null;
        try {
            replica = starter.start(settings, members, modules.stream().anyMatch(module -> module.readsLog(settings)));
            MemberSecret.save(settings.node().data(), secret);
            ExposureGuard guard = new ExposureGuard(exposure, replica, fatal);
            replica.holdReadiness(guard::looksOpen);
            threads.every(ExposureGuard.INTERVAL, "exposure", guard);
            return new StoreServer(
                    product.build(), settings, threads, members, new State(replica, feed), modules, guard);
        } catch (IOException | RuntimeException e) {
            if (replica != null) {
                replica.close();
            }
            feed.close();
            modules.forEach(ServerModule::close);
            members.close();
            threads.close();
            throw e;
        }
    }

    /** The port that clients connect to. */
    public int clientPort() {
        return port.getPort();
    }

    /** The HTTP port number; 0 if there is no HTTP port. */
    public int httpPort() {
        return http.port();
    }

    /** What the modules of this node share. */
    public ServerContext context() {
        return context;
    }

    public GrpcPort grpc() {
        return grpc;
    }

    /** The node's replica. */
    public Replica replica() {
        return replica;
    }

    /**
     * Shuts down gracefully, in an order that disturbs clients least. It fails the health checks, transfers leadership,
     * closes watches and drains calls, then stops Raft traffic and closes the storage.
     */
    @Override
    public void close() {
        long start = System.nanoTime();
        LOG.info("stopping: member={}", settings.node().name());
        health.stop();
        Duration timeout = settings.node().shutdownTimeout().dividedBy(3);
        replica.handOver(timeout);
        port.shutdown();
        forwarding.drain();
        replica.watchHub().close();
        modules.forEach(ServerModule::stop);
        lazyHttp.close();
        http.close();
        try {
            if (!port.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.info(
                        "cancelling the calls that are still in flight: member={}",
                        settings.node().name());
                port.shutdownNow();
                port.awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            port.shutdownNow();
        }
        threads.stopJobs();
        context.clock().save();
        reads.close();
        feed.close();
        modules.forEach(ServerModule::close);
        replica.close();
        members.close();
        threads.close();
        tracing.close();
        LOG.info(
                "stopped: member={} after={}ms",
                settings.node().name(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    private void openOtherPorts(HttpPort routes) throws IOException {
        try {
            http.start(routes, settings.http());
            for (ServerModule module : modules) {
                module.listen();
            }
        } catch (IOException | RuntimeException e) {
            http.close();
            port.shutdownNow();
            throw e;
        }
    }

    private ServerContext context(Authorizer authorizer, NodeStatusReporter metrics) {
        ResponseHeaders headers = new ResponseHeaders(replica);
        Reads reading = new Reads(replica, reads, settings.peer().readTimeout());
        Records records = new Records(replica, reading, feed, settings.peer().readTimeout());
        Quotas quotas = new Quotas(replica, reading, threads.background(), System::nanoTime);
        feed.setListener(quotas);
        replica.guard(command ->
                command.hasCompact() ? beforeCompaction(command.getCompact().getRevision()) : quotas.check(command));
        ObservedDenials.connect(replica, authorizer);
        return new ServerContext(
                settings,
                replica,
                authorizer,
                quotas,
                headers,
                reading,
                records,
                members,
                new SnapshotStreams(
                        replica,
                        headers,
                        settings.node().data().resolve("exports"),
                        reads.forStreams(),
                        threads.timer()),
                metrics,
                threads,
                new TrustedClock(
                        settings.node().data().resolve(TrustedClock.FILE),
                        threads.retentionClock()::nanoTime,
                        threads.retentionClock()::millis,
                        this::revisionIfReady));
    }

    private CompletableFuture<Void> beforeCompaction(long revision) {
        return CompletableFuture.allOf(modules.stream()
                .map(module -> module.beforeCompaction(revision))
                .toArray(CompletableFuture<?>[]::new));
    }

    private long revisionIfReady() {
        ReplicaInfo info = replica.info();
        return info.ready() ? info.revision() : 0;
    }

    /** Starts the memory accounting, and creates the status reporter. */
    private NodeStatusReporter statusReporter(NodeStatusReporter.Build build) {
        MemoryBudget memory = new MemoryBudget(this::memory, grpc.calls());
        feed.setOverallBudget(memory::isFull);
        threads.every(Duration.ofSeconds(1), "memory", () -> {
            memory.refresh();
            feed.memory().forEach(view -> view.setSpareBytes(memory.spareBytes()));
        });
        long startedAt = System.nanoTime();
        return new NodeStatusReporter(
                build,
                new ResponseHeaders(replica),
                replica.watchHub(),
                memory,
                () -> modules.stream()
                        .flatMap(module -> module.problems().stream())
                        .toList(),
                () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedAt),
                members.tls());
    }

    /** The memory of replicated data, which is the same on all members. */
    private List<MemoryUse> memory() {
        return Stream.concat(
                        feed.memory().stream().map(view -> new MemoryUse(view.of(), view.heldBytes(), view.maxBytes())),
                        modules.stream().flatMap(module -> module.memory().stream()))
                .toList();
    }

    private void disconnectRemovedMembers() {
        members.retain(replica.info().members().stream()
                .map(ReplicaInfo.MemberAddress::clientEndpoint)
                .collect(Collectors.toSet()));
    }
}
