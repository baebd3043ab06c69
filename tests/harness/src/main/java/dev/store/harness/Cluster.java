package dev.store.harness;

import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.PromoteRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.RemoveRequest;
import dev.store.api.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes whose files are in one temporary directory. Closing the cluster kills every process,
 * whatever its state, and deletes the directory.
 */
public final class Cluster implements AutoCloseable {
    /** The timeout of membership changes, which wait for a new member to catch up. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private static final int DISK_MIB = 1024;

    private final Distribution distribution;
    private final Path directory;
    private final ClusterSpec spec;
    private final Network network;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private @Nullable Path shim;

    private Cluster(Distribution distribution, Path directory, ClusterSpec spec, Network network) {
        this.distribution = distribution;
        this.directory = directory;
        this.spec = spec;
        this.network = network;
    }

    /** Creates nodes n1 to n<i>size</i> without starting them. The settings override the defaults in store.yaml. */
    public static Cluster create(int size, Map<String, String> settings) {
        return create(ClusterSpec.plain(size, settings));
    }

    /** Creates the nodes of a layout without starting them. */
    public static Cluster create(ClusterSpec spec) {
        Path directory;
        try {
            directory = Files.createTempDirectory(
                    LeftoverCleanup.DIRECTORY + ProcessHandle.current().pid() + "-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory", e);
        }
        Network network = spec.namespaces() ? NamespaceNetwork.create() : new LoopbackNetwork();
        Cluster cluster = new Cluster(Distribution.find(), directory, spec, network);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "jepsen-cluster-cleanup"));
        try {
            IntStream.rangeClosed(1, spec.nodes()).forEach(i -> cluster.newNode("n" + i));
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        configureMembers(cluster.nodes(), cluster.nodes());
        return cluster;
    }

    /**
     * Writes the addresses of {@code members} into the settings of {@code targets}. Takes effect at their next start.
     */
    private static void configureMembers(List<Node> members, List<Node> targets) {
        String list = members.stream()
                .map(node -> node.name() + "=" + node.memberRaftEndpoint() + "/" + node.memberClientEndpoint())
                .collect(Collectors.joining(","));
        targets.forEach(node -> {
            node.set("cluster.members", list);
            node.set("cluster.join", "false");
        });
    }

    /** Configures these nodes to found a cluster together, if they next start with empty data directories. */
    public void configureAsFounders(List<Node> founders) {
        configureMembers(nodes().stream().filter(founders::contains).toList(), founders);
    }

    /** Creates and starts a cluster, and waits until it has a leader and all nodes have caught up. */
    public static Cluster start(int size, Map<String, String> settings) {
        return start(ClusterSpec.plain(size, settings));
    }

    /** Creates and starts a cluster, and waits until it has a leader and all nodes have caught up. */
    public static Cluster start(ClusterSpec spec) {
        Cluster cluster = create(spec);
        try {
            cluster.nodes().forEach(Node::start);
            Await.value(Await.TIMEOUT, "a leader of " + cluster, () -> {
                cluster.nodes().forEach(Node::requireRunning);
                return cluster.agreedLeader();
            });
            cluster.awaitReady(Await.TIMEOUT);
            return cluster;
        } catch (RuntimeException e) {
            String logs = cluster.nodes().stream()
                    .map(node -> "---- " + node + "\n" + node.logTail(30))
                    .collect(Collectors.joining("\n"));
            cluster.close();
            throw new HarnessException(e.getMessage() + "\n" + logs, e);
        }
    }

    /** The directory that contains all files of the cluster. */
    public Path directory() {
        return directory;
    }

    /** The network namespaces, or empty if the cluster is on loopback and cannot be partitioned. */
    public Optional<NamespaceNetwork> namespaces() {
        return network instanceof NamespaceNetwork cuttable ? Optional.of(cuttable) : Optional.empty();
    }

    /** All nodes, running or not, in creation order. */
    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    /** The nodes that are running and not paused. */
    public List<Node> live() {
        return nodes.values().stream()
                .filter(node -> node.isRunning() && !node.isPaused())
                .toList();
    }

    public Node node(String name) {
        return Optional.ofNullable(nodes.get(name))
                .orElseThrow(
                        () -> new HarnessException("no node " + name + " (expected: one of " + nodes.keySet() + ")"));
    }

    /** The client endpoints of all nodes, in the format of {@code STORE_ENDPOINTS}. */
    public String endpoints() {
        return nodes.values().stream().map(Node::clientEndpoint).collect(Collectors.joining(","));
    }

    /** The ZooKeeper ports of all nodes, as a ZooKeeper connect string. */
    public String zookeeperEndpoints() {
        return nodes.values().stream().map(Node::zookeeperEndpoint).collect(Collectors.joining(","));
    }

    /** The {@code store} command, configured for this cluster. Its output is saved in the given directory. */
    public StoreCommand command(Path where) {
        return new StoreCommand(Distribution.find(), where, environment());
    }

    /** The variables that connect a client to this cluster, with the TLS settings and the token of the first node. */
    public Map<String, String> environment() {
        Node first = nodes().get(0);
        Map<String, String> environment = TlsConfig.environment(TlsConfig.of(first), endpoints());
        if (!first.token().isEmpty()) {
            environment.put("STORE_TOKEN", first.token());
        }
        return environment;
    }

    /** Creates a node that will join the cluster. It is not started and is not a member yet. */
    public Node newJoiner(String name) {
        Node node = newNode(name);
        node.configureToJoin();
        return node;
    }

    /** Closes a node and drops it from this object. Call this after removing the node from the membership. */
    public void discard(Node node) {
        node.close();
        nodes.remove(node.name());
        network.leave(node.name());
    }

    /** Gives stopped nodes new addresses, and writes these into the settings of all nodes for their next start. */
    public void readdress(List<Node> stopped) {
        for (Node node : stopped) {
            NodeAddress address = network.move(node.name());
            node.moveTo(address, node.devices().moved(network.harnessHost(), address));
        }
        List<Node> members = nodes.values().stream()
                .filter(node -> node.isRunning() || stopped.contains(node))
                .toList();
        configureMoved(members);
    }

    /** Lists the nodes for each other. They have data, and a node that lists only itself starts only if it can never found. */
    private static void configureMoved(List<Node> members) {
        configureMembers(members, members);
        members.forEach(node -> node.set("cluster.founding", "never"));
    }

    /**
     * Clones stopped nodes with their data directories and gives the clones new addresses, as if a machine image were
     * booted a second time. The clones are not started and do not belong to this cluster.
     */
    public ClonedNodes copy(List<Node> stopped) {
        ClonedNodes clones = new ClonedNodes(network, directory.resolve("copies"));
        try {
            stopped.forEach(clones::add);
            configureMoved(clones.nodes());
            return clones;
        } catch (RuntimeException e) {
            clones.close();
            throw e;
        }
    }

    /** Waits for a leader that a majority of the live nodes recognizes, counting the leader itself. */
    public Node awaitLeader(Duration limit) {
        return Await.value(limit, "a leader of " + live(), this::agreedLeader);
    }

    /** The current leader. Waits if there is none. */
    public Node leader() {
        return awaitLeader(Await.TIMEOUT);
    }

    /** The current revision, from a linearizable read. */
    public long revision() {
        return leader().client()
                .get("no-such-key", ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                .getHeader()
                .getRevision();
    }

    /** The live nodes other than the leader. */
    public List<Node> followers() {
        Node leader = leader();
        return live().stream().filter(node -> node != leader).toList();
    }

    /** Waits until every live node knows the leader and has reached the leader's revision. */
    public void awaitReady(Duration limit) {
        Node leader = awaitLeader(limit);
        long revision = leader.client().awaitStatus().getHeader().getRevision();
        for (Node node : live()) {
            awaitRevision(node, revision, limit);
        }
        // A founding member that starts late may join as a replacement, and votes only when that is complete.
        Await.until(
                limit,
                "the completion of all member replacements",
                () -> leader.client().status().getMembersBeingReplacedCount() == 0);
    }

    /** Waits until a node knows a leader and has reached a revision. */
    public void awaitRevision(Node node, long revision, Duration limit) {
        Await.until(limit, node + " at revision " + revision, () -> {
            StatusResponse status = node.client().status();
            return !status.getLeader().isEmpty() && status.getHeader().getRevision() >= revision;
        });
    }

    /** Adds a started node as a learner. */
    public void addLearner(Node node) {
        addLearner(leader(), node);
    }

    /** Asks the member {@code viaNode} to add a started node as a learner. */
    public void addLearner(Node viaNode, Node node) {
        viaNode.client()
                .cluster(CALL_TIMEOUT)
                .addLearner(AddLearnerRequest.newBuilder()
                        .setName(node.name())
                        .setClientEndpoint(node.memberClientEndpoint())
                        .setRaftEndpoint(node.memberRaftEndpoint())
                        .build());
    }

    /** Promotes a learner to a voter. */
    public void promote(Node node) {
        leader().client()
                .cluster(CALL_TIMEOUT)
                .promote(PromoteRequest.newBuilder().setName(node.name()).build());
    }

    /** Removes a member. */
    public void remove(Node node) {
        leader().client()
                .cluster(CALL_TIMEOUT)
                .remove(RemoveRequest.newBuilder().setName(node.name()).build());
    }

    /** Copies the settings and logs of all nodes, but not their data, for diagnosis after a failure. */
    public void saveLogs(Path target) {
        for (Node node : nodes.values()) {
            copyIfExists(node.log(), target.resolve(node.name() + ".log"));
            copyIfExists(node.log().resolveSibling("store.yaml"), target.resolve(node.name() + ".yaml"));
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::close);
        network.close();
        Node.deleteTree(directory);
    }

    @Override
    public String toString() {
        return "cluster " + nodes.values();
    }

    private Node newNode(String name) {
        if (nodes.containsKey(name)) {
            throw new HarnessException("node " + name + " already exists");
        }
        Path home = directory.resolve(name);
        NodeAddress address = network.place(name);
        Node node = new Node(distribution, name, home, spec.settings(), address, devices(home, address));
        if (spec.state() != null) {
            spec.state().copyTo(node);
        }
        nodes.put(name, node);
        return node;
    }

    private int diskMib() {
        // Room for extra copies of the state: an incoming snapshot is stored next to the data that it replaces.
        return spec.state() == null ? DISK_MIB : DISK_MIB + 3 * spec.state().mib();
    }

    private FaultDevices devices(Path home, NodeAddress address) {
        try {
            Files.createDirectories(home);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + home, e);
        }
        if (spec.shims() && shim == null) {
            shim = Shim.build(directory);
        }
        return new FaultDevices(
                spec.disks() ? SimulatedDisk.create(home, home.resolve("disk"), diskMib()) : null,
                shim == null ? null : Shim.create(shim, home.resolve("shim.control")),
                spec.proxies() ? FaultProxy.open(network.harnessHost(), address.host(), address.raftPort()) : null,
                spec.proxies() ? FaultProxy.open(network.harnessHost(), address.host(), address.clientPort()) : null,
                spec.patches(),
                spec.state() != null);
    }

    private Optional<Node> agreedLeader() {
        int voters = 0;
        Map<String, Integer> votes = new LinkedHashMap<>();
        List<String> leading = new ArrayList<>();
        for (Node node : live()) {
            voters++;
            try {
                StatusResponse status = node.client().status();
                if (status.getLeader().isEmpty() && status.getRole() == MemberRole.MEMBER_ROLE_LEARNER) {
                    // The node is waiting to be added, so it does not count yet.
                    voters--;
                }
                votes.merge(status.getLeader(), 1, Integer::sum);
                if (status.getRole() == MemberRole.MEMBER_ROLE_LEADER) {
                    leading.add(node.name());
                }
            } catch (io.grpc.StatusRuntimeException e) {
                // The node is starting or was just killed, so it supports no leader.
            }
        }
        int all = voters;
        return leading.stream()
                .filter(name -> votes.getOrDefault(name, 0) * 2 > all)
                .map(this::node)
                .findFirst();
    }

    private static void copyIfExists(Path source, Path target) {
        if (Files.exists(source)) {
            try {
                Files.createDirectories(target.getParent());
                Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot copy " + source, e);
            }
        }
    }
}
