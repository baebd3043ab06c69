package dev.store.testing;

import dev.store.api.files.MasterKeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A real Store cluster inside this JVM, for tests. It listens on free loopback ports and keeps its data in a temporary directory.
 * Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedStore store = EmbeddedStore.start()) {
 *     StoreClient client = store.newNamespace().client();
 *     client.kv().put("greeting", "hello").join();
 * }
 * }</pre>
 *
 * <p>The server runs in an isolated class loader, so its libraries cannot conflict with those of the application. It ignores
 * {@code STORE_*} environment variables, writes warnings and errors to {@link System#err}, and never exits the JVM.
 */
public final class EmbeddedStore implements AutoCloseable {
    /** Far above the usual few seconds, because build machines can be very busy. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long POLL_NANOS = 5_000_000;

    private static @Nullable EmbeddedStore sharedStore;

    private final boolean shared;
    private final Path directory;
    private final List<ReservedPort> ports = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Set<TestNamespace> namespaces = ConcurrentHashMap.newKeySet();
    private final AtomicInteger namespaceCount = new AtomicInteger();
    private volatile boolean closed;

    private EmbeddedStore(boolean shared) {
        this.shared = shared;
        this.directory = ServerRuntime.get().newDirectory();
    }

    /** Starts a cluster of one node with the default settings, and waits until it is ready. The caller closes it. */
    public static EmbeddedStore start() {
        return builder().start();
    }

    /** Returns a builder for a cluster with several nodes or other settings. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the one-node cluster that all tests in this JVM share, and starts it on first use. It runs until the JVM exits:
     * {@link #close()} has no effect on it, and its node cannot be stopped.
     */
    public static synchronized EmbeddedStore shared() {
        if (sharedStore == null) {
            sharedStore = launch(1, Map.of(), true);
        }
        return sharedStore;
    }

    private static EmbeddedStore launch(int size, Map<String, String> settings, boolean shared) {
        EmbeddedStore store = new EmbeddedStore(shared);
        try {
            store.createNodes(size, settings);
            store.nodes.forEach(node -> node.server.start());
            store.awaitRunningNodes("become ready", IsolatedNode::isReady);
            store.requireNoFailure();
            return store;
        } catch (RuntimeException | Error e) {
            try {
                store.release();
            } catch (RuntimeException cleanup) {
                e.addSuppressed(cleanup);
            }
            throw e;
        }
    }

    private void createNodes(int size, Map<String, String> settings) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ports.add(ReservedPort.reserve());
            ports.add(ReservedPort.reserve());
            members.add("n" + (i + 1) + "=" + ports.get(2 * i).endpoint() + "/"
                    + ports.get(2 * i + 1).endpoint());
        }
        Map<String, String> flags = new LinkedHashMap<>();
        // A unique name keeps the members of different clusters from accepting each other.
        flags.put("cluster.name", "test-" + UUID.randomUUID());
        // The default HTTP and DNS ports are not reserved. The client port serves HTTP too.
        flags.put("http.listen", "");
        flags.put("dns.listen", "");
        // When all nodes stop together, the leader waits a third of this time for a successor.
        flags.put("node.shutdown-timeout", "2s");
        Path masterKey = directory.resolve("master.key");
        try {
            var _ = MasterKeyFile.add(masterKey);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the master key of the embedded Store in " + directory, e);
        }
        flags.put("secrets.key-file", masterKey.toString());
        flags.putAll(settings);
        flags.put("cluster.members", String.join(",", members));
        for (int i = 0; i < size; i++) {
            String name = "n" + (i + 1);
            String endpoint = ports.get(2 * i + 1).endpoint();
            flags.put("node.name", name);
            flags.put("node.data", directory.resolve(name).toString());
            flags.put("raft.listen", ports.get(2 * i).endpoint());
            flags.put("client.listen", endpoint);
            nodes.add(new Node(name, endpoint, new IsolatedNode(name, flags)));
        }
    }

    /** Returns the client endpoints of all nodes, as {@code host:port} separated by commas. They never change. */
    public String endpoints() {
        return nodes.stream().map(Node::endpoint).collect(Collectors.joining(","));
    }

    /**
     * Returns an empty namespace with a client for it. Closing this cluster closes the client too.
     *
     * @throws IllegalStateException if the cluster is closed
     */
    public TestNamespace newNamespace() {
        requireOpen();
        TestNamespace namespace =
                new TestNamespace("test-" + namespaceCount.incrementAndGet(), endpoints(), namespaces::remove);
        namespaces.add(namespace);
        return namespace;
    }

    /** Returns all nodes, including stopped ones, in the order {@code n1}, {@code n2} and so on. */
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns the leader, and waits for an election if necessary.
     *
     * @throws IllegalStateException if fewer than a majority of the nodes are running, or no leader is elected within 3 minutes
     */
    public Node leader() {
        long start = System.nanoTime();
        while (true) {
            requireOpen();
            if (!hasQuorum()) {
                throw new IllegalStateException(
                        "there is no leader without a majority of running nodes; start a stopped node: " + nodes);
            }
            for (Node node : nodes) {
                if (node.server.isLeader()) {
                    return node;
                }
            }
            pause(start, "elect a leader");
        }
    }

    /** Closes the clients of all namespaces, stops all nodes and deletes their data. Closing it again has no effect. */
    @Override
    public void close() {
        if (!shared) {
            release();
        }
    }

    private synchronized void release() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            List.copyOf(namespaces).forEach(TestNamespace::close);
            IsolatedNode.stopAll(nodes.stream().map(node -> node.server).toList());
            WorkDirectory.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the data of the embedded Store in " + directory, e);
        } finally {
            ports.forEach(ReservedPort::close);
        }
    }

    private boolean hasQuorum() {
        return nodes.stream().filter(Node::isRunning).count() > nodes.size() / 2;
    }

    /** Waits until every running node meets the condition. Returns early without a quorum, because no node is ready then. */
    private void awaitRunningNodes(String goal, Predicate<IsolatedNode> condition) {
        long start = System.nanoTime();
        while (hasQuorum() && countLagging(condition) > 0) {
            pause(start, goal);
        }
    }

    /** Tests every running node, because a condition may have to prompt the leader. */
    private long countLagging(Predicate<IsolatedNode> condition) {
        return nodes.stream()
                .filter(node -> node.isRunning() && !condition.test(node.server))
                .count();
    }

    private void pause(long start, String goal) {
        if (Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException("interrupted while waiting for the embedded Store to " + goal);
        }
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
            throw new IllegalStateException("the embedded Store did not " + goal + " within " + TIMEOUT.toSeconds()
                    + " s; set log.level to info for details: " + nodes);
        }
        LockSupport.parkNanos(POLL_NANOS);
    }

    private void requireNoFailure() {
        if (nodes.stream().anyMatch(node -> node.server.failure() != null)) {
            throw new IllegalStateException("the embedded Store failed while it started: " + nodes);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the embedded Store is closed; start a new one");
        }
    }

    /** One node of an embedded cluster. It keeps its ports and its data while it is stopped. */
    public final class Node {
        private final String name;
        private final String endpoint;
        private final IsolatedNode server;

        private Node(String name, String endpoint, IsolatedNode server) {
            this.name = name;
            this.endpoint = endpoint;
            this.server = server;
        }

        /** Returns the member name, such as {@code n1}. */
        public String name() {
            return name;
        }

        /** Returns the {@code host:port} on which the node serves gRPC and HTTP. */
        public String endpoint() {
            return endpoint;
        }

        /** Returns false if the node was stopped, or has stopped itself after a fatal error. */
        public boolean isRunning() {
            return server.isRunning();
        }

        /**
         * Stops the node gracefully, as SIGTERM would: a leader first hands over its leadership. Has no effect on a stopped node.
         *
         * @throws IllegalStateException if the node belongs to the {@linkplain EmbeddedStore#shared() shared cluster}
         */
        public void stop() {
            if (shared) {
                throw new IllegalStateException("other tests share this node, so it cannot be stopped; set nodes = 3 or"
                        + " dedicated = true on the test's annotation, or use EmbeddedStore.start()");
            }
            server.stop();
        }

        /**
         * Starts the node again with its data, unless it is running. If a majority of the nodes is running, waits until each of
         * them knows the leader and has caught up.
         *
         * @throws IllegalStateException if the cluster is closed, or the node cannot start
         */
        public void start() {
            synchronized (EmbeddedStore.this) {
                requireOpen();
                server.start();
            }
            awaitRunningNodes("become ready", IsolatedNode::isReady);
            if (server.failure() != null) {
                throw new IllegalStateException("the node did not start: " + this);
            }
        }

        @Override
        public String toString() {
            String failure = server.failure();
            String state = isRunning() ? (server.isReady() ? "ready" : "not ready") : "stopped";
            return name + " at " + endpoint + " (" + (failure == null ? state : "failed: " + failure) + ")";
        }
    }

    /** The size and the settings of a cluster. Not thread-safe. */
    public static final class Builder {
        private static final int MAX_NODES = 7;
        private static final Set<String> MANAGED_SETTINGS = Set.of(
                "node.name",
                "node.data",
                "client.listen",
                "client.advertise",
                "raft.listen",
                "raft.advertise",
                "cluster.members",
                "cluster.join");

        private final Map<String, String> settings = new LinkedHashMap<>();
        private int nodes = 1;

        private Builder() {}

        /**
         * Sets the number of nodes. The default is 1.
         *
         * @throws IllegalArgumentException unless the count is between 1 and 7
         */
        public Builder nodes(int count) {
            if (count < 1 || count > MAX_NODES) {
                throw new IllegalArgumentException("nodes: " + count + " (expected: 1 to " + MAX_NODES + ")");
            }
            nodes = count;
            return this;
        }

        /**
         * Sets a server setting on every node, such as {@code limits.request-bytes} to {@code 64KiB}.
         *
         * @throws IllegalArgumentException for a node's name, directory, addresses or membership, which the cluster assigns
         */
        public Builder setting(String name, String value) {
            if (MANAGED_SETTINGS.contains(Objects.requireNonNull(name, "name"))) {
                throw new IllegalArgumentException(name + " is assigned by the embedded Store; remove this setting");
            }
            settings.put(name, Objects.requireNonNull(value, "value"));
            return this;
        }

        /**
         * Sets server settings on every node, each written as {@code name=value}.
         *
         * @throws IllegalArgumentException if one has no {@code =}, or {@link #setting} refuses it
         */
        public Builder settings(String... assignments) {
            for (String assignment : assignments) {
                int equals = assignment.indexOf('=');
                if (equals < 1) {
                    throw new IllegalArgumentException(
                            "setting: \"" + assignment + "\" (expected: name=value, such as log.level=info)");
                }
                setting(
                        assignment.substring(0, equals).strip(),
                        assignment.substring(equals + 1).strip());
            }
            return this;
        }

        /**
         * Starts the cluster and waits until every node is ready. The caller closes it.
         *
         * @throws IllegalArgumentException if a setting is unknown or invalid
         * @throws IllegalStateException if the cluster cannot start
         */
        public EmbeddedStore start() {
            return launch(nodes, settings, false);
        }
    }
}
