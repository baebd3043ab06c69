package dev.store.bench.cluster;

import dev.store.api.internal.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A fresh cluster of real processes on loopback. Its temporary directory is deleted when it is closed. */
public abstract class Cluster implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(90);
    private static final long POLL_NANOS = 50_000_000;

    private final Path directory;
    private final List<Integer> ports;
    private final int portsEach;
    private final List<String> endpoints;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Thread cleanup = new Thread(this::destroy, "bench-cluster-cleanup");
    private boolean destroyed;

    /** Creates the directory and picks {@code portsEach} free ports per node. The first is the client port. */
    Cluster(int size, int portsEach) {
        try {
            directory = Files.createTempDirectory("store-bench-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory", e);
        }
        this.portsEach = portsEach;
        ports = FreePorts.take(portsEach * size);
        endpoints = IntStream.range(0, size)
                .mapToObj(node -> "127.0.0.1:" + port(node, 0))
                .toList();
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /** Returns the client endpoint of each node, as host:port. */
    public final List<String> endpoints() {
        return endpoints;
    }

    /** Returns the process ids of the running nodes, in the order of their endpoints. */
    public final List<Long> pids() {
        return nodes.stream().filter(NodeProcess::isAlive).map(NodeProcess::pid).toList();
    }

    /** Returns the directory that holds the files of all nodes. */
    public final Path directory() {
        return directory;
    }

    /** Throws if a node has exited. */
    public final void checkAlive() {
        nodes.forEach(NodeProcess::checkAlive);
    }

    /** Waits for a leader and returns its node number. */
    public final int leader() {
        long deadline = System.nanoTime() + START.toNanos();
        while (System.nanoTime() < deadline) {
            for (int node = 0; node < endpoints.size(); node++) {
                if (role(node) == Role.LEADER) {
                    return node;
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new ClusterException("no leader after " + START.toSeconds() + " s" + logs());
    }

    /** Kills a node with SIGKILL. */
    public final void kill(int node) {
        nodes.get(node).close();
    }

    /** Sends SIGTERM to all nodes and waits until they have exited. */
    public final void stop() {
        nodes.forEach(NodeProcess::terminate);
        nodes.forEach(NodeProcess::awaitExit);
        nodes.clear();
    }

    /** Starts all nodes on their existing data, without waiting for them. */
    public final void launch() {
        for (int node = 0; node < endpoints.size(); node++) {
            Path own = directory.resolve(name(node));
            try {
                Files.createDirectories(own);
                nodes.add(NodeProcess.start(name(node), own, command(node, own)));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot start node " + name(node) + " in " + own, e);
            }
        }
    }

    /** Waits until each node knows the leader. */
    public final void awaitReady() {
        long deadline = System.nanoTime() + START.toNanos();
        for (int node = 0; node < endpoints.size(); node++) {
            while (role(node) == Role.UNKNOWN) {
                checkAlive();
                if (System.nanoTime() > deadline) {
                    throw new ClusterException("no leader after " + START.toSeconds() + " s" + logs());
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    @Override
    public final void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, so the hook runs anyway.
        }
        destroy();
    }

    /** Returns the command line and environment of a node whose directory is {@code own}. */
    abstract NodeCommand command(int node, Path own) throws IOException;

    /** Asks a node for its current role. */
    abstract Role role(int node);

    /** The role of a node. It is {@code UNKNOWN} if the node is unreachable or knows no leader. */
    enum Role {
        UNKNOWN,
        FOLLOWER,
        LEADER
    }

    /** Starts the nodes of a new cluster and waits until it is ready. Cleans up if that fails. */
    static <C extends Cluster> C started(C cluster) {
        try {
            cluster.launch();
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    static String name(int node) {
        return "n" + (node + 1);
    }

    final int size() {
        return endpoints.size();
    }

    /** Returns one of a node's ports. */
    final int port(int node, int number) {
        return ports.get(portsEach * node + number);
    }

    /** Returns the last log lines of each node. */
    public final String logs() {
        return "; last log lines:\n" + nodes.stream().map(NodeProcess::logTail).collect(Collectors.joining("\n--\n"));
    }

    private synchronized void destroy() {
        if (destroyed) {
            return;
        }
        destroyed = true;
        nodes.forEach(NodeProcess::close);
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }
}
