package dev.store.server.testing;

import dev.store.api.client.StoreClient;
import dev.store.api.internal.FreePorts;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.api.v1.WatchGrpc;
import dev.store.network.TcpProxy;
import dev.store.server.kernel.node.StoreServer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real servers in this process, on real sockets and disks. It differs from production only in the shared
 * JVM.
 */
public final class TestCluster implements AutoCloseable {
    /** A value of {@code dns.listen}, {@code nacos.listen} or {@code zookeeper.listen} that gives each node a free port. */
    public static final String OWN_PORT = "own port";

    /** In the value of a setting, stands for each node's name. */
    public static final String NODE_NAME = "{node}";

    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(10_000
            + 2_000 * Integer.getInteger("test.fork", 1)
            + ThreadLocalRandom.current().nextInt(300));

    private final Path directory;
    private final Map<String, String> settings;
    private final List<Node> nodes = new ArrayList<>();
    private final List<TcpProxy> forwarders = new ArrayList<>();
    private String namespace = "";
    private boolean disrupted;

    private TestCluster(Path directory, Map<String, String> settings) {
        this.directory = directory;
        this.settings = settings;
    }

    /** Starts a cluster and waits until all its members are ready. */
    public static TestCluster start(Path directory, int size, Map<String, String> settings) throws IOException {
        TestCluster cluster = launch(directory, size, settings);
        try {
            cluster.awaitReady();
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Starts a cluster of one member, to which others can be added. */
    public static TestCluster startGrowing(Path directory, Map<String, String> settings) throws IOException {
        Map<String, String> all = new LinkedHashMap<>(settings);
        // With the default, the member accepts a second one only after a restart with other settings.
        all.put("cluster.founding", "majority");
        return start(directory, 1, all);
    }

    /** Starts the members of a new cluster, without waiting for their first election. */
    public static TestCluster launch(Path directory, int size, Map<String, String> settings) throws IOException {
        TestCluster cluster = new TestCluster(directory, settings);
        for (int i = 1; i <= size; i++) {
            cluster.nodes.add(new Node("n" + i, freePort(), freePort()));
        }
        try {
            for (Node node : cluster.nodes) {
                cluster.startNode(node, Map.of("cluster.members", cluster.memberList()));
            }
        } catch (IOException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Starts a cluster whose members reach each other's Raft ports only through TCP proxies, as with mapped ports. */
    public static TestCluster startBehindProxies(Path directory, int size) throws IOException {
        TestCluster cluster = new TestCluster(directory, Map.of());
        try {
            for (int i = 1; i <= size; i++) {
                int listen = freePort();
                TcpProxy proxy = TcpProxy.to(listen);
                cluster.forwarders.add(proxy);
                Node node = new Node("n" + i, proxy.port(), freePort());
                node.raftListenPort = listen;
                cluster.nodes.add(node);
            }
            for (Node node : cluster.nodes) {
                cluster.startNode(node, Map.of("cluster.members", cluster.memberList()));
            }
            cluster.awaitReady();
        } catch (IOException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Blocks or unblocks the Raft traffic to a member. The cluster must have been started behind TCP proxies. */
    public void cutOff(Node node, boolean now) {
        forwarders.get(nodes.indexOf(node)).hang(now);
    }

    /** Creates the same members on copies of their data directories, with new addresses. None is started. */
    public TestCluster copy(Path copies) throws IOException {
        TestCluster copy = new TestCluster(copies, settings);
        for (Node node : nodes) {
            copy.nodes.add(new Node(node.name, freePort(), freePort()));
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Path target = copies.resolve(directory.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
        return copy;
    }

    /** Starts one more node that waits to be added. */
    public Node startJoining(String name) throws IOException {
        disrupted = true;
        Node node = new Node(name, freePort(), freePort());
        nodes.add(node);
        startNode(node, Map.of("cluster.join", "true"));
        return node;
    }

    /** Restarts a stopped node on its data. */
    public void restart(Node node) throws IOException {
        restart(node, Map.of());
    }

    /** Restarts a stopped node on its data, with further settings. */
    public void restart(Node node, Map<String, String> more) throws IOException {
        disrupted = true;
        node.fatal = null;
        Map<String, String> all = new LinkedHashMap<>(more);
        all.put("cluster.members", memberList());
        startNode(node, all);
    }

    /** Stops a node, and restarts it on its data at new addresses. */
    public Node move(Node node) throws IOException {
        node.stop();
        Node moved = new Node(node.name, freePort(), freePort());
        nodes.set(nodes.indexOf(node), moved);
        restart(moved);
        return moved;
    }

    /** Whether a node was stopped, has failed or was added, or the leadership was moved. */
    boolean wasDisrupted() {
        return disrupted || nodes.stream().anyMatch(node -> node.server == null || node.fatal != null);
    }

    /** Sets the namespace of requests on the nodes' channels that name none. */
    void useNamespace(String namespace) {
        this.namespace = namespace;
        nodes.forEach(node -> node.namespace.set(namespace));
    }

    public List<Node> nodes() {
        return nodes;
    }

    public Node node(int index) {
        return nodes.get(index);
    }

    public Node named(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    /** The current leader. */
    public Node leader() {
        await("a leader", () -> findLeader() != null);
        Node leader = findLeader();
        if (leader == null) {
            throw new AssertionError("the leader was lost again");
        }
        return leader;
    }

    /** A running node that is not the leader. */
    public Node follower() {
        Node leader = leader();
        return nodes.stream()
                .filter(node -> node.server != null && node != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Transfers leadership to a node with one request, which must succeed. */
    public void handLeadershipTo(Node target) {
        disrupted = true;
        await("the target is ready", target::ready);
        requestTransfer(target);
        await("the target leads", () -> {
            if (leader() == target) {
                return true;
            }
            // On a busy machine, another member can win an election just after the transfer.
            requestTransfer(target);
            return false;
        });
    }

    private void requestTransfer(Node target) {
        String leader = leader().cluster()
                .transferLeadership(TransferLeadershipRequest.newBuilder()
                        .setName(target.name())
                        .build())
                .getLeader();
        if (!leader.equals(target.name())) {
            throw new AssertionError("asked for " + target.name() + " to lead, but the response names " + leader);
        }
    }

    /**
     * Retries a call until it succeeds. On a busy machine, a member may not catch up in time and report that it is not
     * ready.
     */
    public static void awaitServed(String what, Runnable call) {
        await(what, () -> {
            try {
                call.run();
                return true;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw e;
                }
                return false;
            }
        });
    }

    public void awaitReady() {
        await("all nodes ready", () -> nodes.stream().allMatch(Node::ready));
    }

    /** Waits up to 30 s for a condition. */
    public static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waited = System.nanoTime() - start;
            if (waited > Duration.ofSeconds(30).toNanos()) {
                throw new AssertionError("not within 30 s: " + what);
            }
            // Many conditions make a call, so a long wait polls less often: every 5 to 50 ms.
            LockSupport.parkNanos(Math.max(5_000_000, Math.min(50_000_000, waited / 10)));
        }
    }

    @Override
    public void close() {
        // gRPC keeps a connection open for a second after the server has begun to stop.
        nodes.forEach(Node::disconnect);
        // The leader stops last, so that no election starts.
        Node leader = findLeader();
        // A thread for each node: stopping is mostly waiting, and the common pool may have only one.
        CompletableFuture.allOf(nodes.stream()
                        .filter(node -> node != leader)
                        .map(node -> CompletableFuture.runAsync(
                                node::stop, task -> new Thread(task, "stop-" + node.name).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        if (leader != null) {
            // Uses up its one attempt to find a successor, for which it would wait in vain.
            leader.server().replica().handOver(Duration.ZERO);
            leader.stop();
        }
        forwarders.forEach(TcpProxy::close);
    }

    private @Nullable Node findLeader() {
        return nodes.stream()
                .filter(node ->
                        node.server != null && node.server.replica().info().role() == MemberRole.MEMBER_ROLE_LEADER)
                .findFirst()
                .orElse(null);
    }

    private void startNode(Node node, Map<String, String> own) throws IOException {
        // Its default HTTP and DNS ports may belong to another node.
        Map<String, String> flags = new LinkedHashMap<>(Map.of("http.listen", ""));
        if (TestProduct.PRODUCT.catalog().find("dns.listen").isPresent()) {
            flags.put("dns.listen", "");
        }
        // Limits how long a leader without a majority waits for a leadership transfer.
        flags.put("node.shutdown-timeout", "2s");
        flags.putAll(settings);
        flags.putAll(own);
        flags.replaceAll((name, value) -> value.replace(NODE_NAME, node.name));
        if (OWN_PORT.equals(flags.get("dns.listen"))) {
            node.dnsPort = node.dnsPort == 0 ? freePort() : node.dnsPort;
            flags.put("dns.listen", "127.0.0.1:" + node.dnsPort);
        }
        if (OWN_PORT.equals(flags.get("zookeeper.listen"))) {
            node.zooKeeperPort = node.zooKeeperPort == 0 ? freePort() : node.zooKeeperPort;
            flags.put("zookeeper.listen", "127.0.0.1:" + node.zooKeeperPort);
        }
        if (OWN_PORT.equals(flags.get("nacos.listen"))) {
            while (node.nacosPort == 0) {
                int port = freePort();
                node.nacosPort = FreePorts.isFree(port + 1_000) ? port : 0;
            }
            flags.put("nacos.listen", "127.0.0.1:" + node.nacosPort);
        }
        flags.put("node.name", node.name);
        flags.put("node.data", directory.resolve(node.name).toString());
        flags.put("client.listen", node.clientEndpoint());
        flags.put("raft.listen", "127.0.0.1:" + node.raftListenPort);
        flags.put("raft.advertise", node.raftEndpoint());
        node.namespace.set(namespace);
        node.server = TestProduct.start(flags, (reason, cause) -> node.fatal = reason);
    }

    private String memberList() {
        StringBuilder list = new StringBuilder();
        for (Node node : nodes) {
            list.append(list.isEmpty() ? "" : ",")
                    .append(node.name + "=" + node.raftEndpoint() + "/" + node.clientEndpoint());
        }
        return list.toString();
    }

    /**
     * Returns a free port that was never returned before. It is below the kernel's ephemeral range, and in this JVM's
     * own slice of ports, so a restarted member finds its port still free.
     */
    public static int freePort() {
        return FreePorts.next(NEXT_PORT::getAndIncrement);
    }

    /** One server and a connection to it. */
    public static final class Node {
        private final String name;
        private final int raftPort;
        private final int clientPort;
        private final DefaultNamespace namespace = new DefaultNamespace();
        private int raftListenPort;
        private int dnsPort;
        private int zooKeeperPort;
        private int nacosPort;
        private volatile @Nullable StoreServer server;
        private volatile @Nullable String fatal;
        private @Nullable ManagedChannel channel;

        private Node(String name, int raftPort, int clientPort) {
            this.name = name;
            this.raftPort = raftPort;
            this.raftListenPort = raftPort;
            this.clientPort = clientPort;
        }

        public String name() {
            return name;
        }

        public String clientEndpoint() {
            return "127.0.0.1:" + clientPort;
        }

        /** Opens a Java client, which the caller closes. The default timeout of 5 s would assume an idle machine. */
        public StoreClient connect() {
            return StoreClient.builder()
                    .endpoints(clientEndpoint())
                    .timeout(Duration.ofSeconds(30))
                    .build();
        }

        /** The DNS port, if {@code dns.listen} is {@link #OWN_PORT}. */
        public int dnsPort() {
            return dnsPort;
        }

        /** The HTTP port of Nacos, if {@code nacos.listen} is {@link #OWN_PORT}. */
        public int nacosPort() {
            return nacosPort;
        }

        /** The ZooKeeper port, if {@code zookeeper.listen} is {@link #OWN_PORT}. */
        public int zooKeeperPort() {
            return zooKeeperPort;
        }

        public String raftEndpoint() {
            return "127.0.0.1:" + raftPort;
        }

        /** The message of a fatal error; null if there was none. */
        public @Nullable String fatal() {
            return fatal;
        }

        public StoreServer server() {
            StoreServer running = server;
            if (running == null) {
                throw new IllegalStateException(name + " is not running");
            }
            return running;
        }

        /** Lets time pass for timestamps and retention, but not for leases. */
        public void advanceClock(Duration time) {
            server().context().clock().observe();
            server().context().threads().retentionClock().advance(time);
        }

        public boolean ready() {
            StoreServer running = server;
            return running != null && running.replica().info().ready();
        }

        public long revision() {
            return server().replica().info().revision();
        }

        /** Stops the node as SIGTERM would. */
        public void stop() {
            // Stop the server first, so that its clients see how it closes their calls.
            StoreServer running = server;
            server = null;
            if (running != null) {
                running.close();
            }
            disconnect();
        }

        private void disconnect() {
            ManagedChannel open = channel;
            if (open != null) {
                open.shutdownNow();
                channel = null;
            }
        }

        public synchronized ManagedChannel channel() {
            if (channel == null) {
                channel = NettyChannelBuilder.forAddress("127.0.0.1", clientPort)
                        .usePlaintext()
                        .intercept(namespace)
                        .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                        .build();
            }
            return channel;
        }

        public KVGrpc.KVBlockingStub kv() {
            return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(Duration.ofSeconds(20));
        }

        public WatchGrpc.WatchStub watch() {
            return WatchGrpc.newStub(channel());
        }

        public LeaseGrpc.LeaseBlockingStub leases() {
            return LeaseGrpc.newBlockingStub(channel()).withDeadlineAfter(Duration.ofSeconds(20));
        }

        public ClusterGrpc.ClusterBlockingStub cluster() {
            return ClusterGrpc.newBlockingStub(channel()).withDeadlineAfter(Duration.ofSeconds(60));
        }

        public DiscoveryGrpc.DiscoveryBlockingStub discovery() {
            return DiscoveryGrpc.newBlockingStub(channel()).withDeadlineAfter(Duration.ofSeconds(20));
        }

        public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
            return MaintenanceGrpc.newBlockingStub(channel()).withDeadlineAfter(Duration.ofSeconds(20));
        }
    }
}
