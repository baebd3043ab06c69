package dev.store.bench.cluster;

import dev.store.bench.load.ClientCredentials;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A fresh cluster of real processes on loopback. Its temporary directory is deleted when it is closed. */
public abstract class Cluster implements AutoCloseable {
    private static final Duration START = Duration.ofSeconds(90);
    private static final Duration STOP = Duration.ofSeconds(30);

    private final Path directory;
    private final List<Integer> ports;
    private final int portsEach;
    private final List<String> endpoints;
    private final List<PeerProcess> nodes = new ArrayList<>();
    private final Thread cleanup = new Thread(this::destroy, "bench-cluster-cleanup");
    private volatile @Nullable Path keptLogs;
    private boolean destroyed;

    /** Creates the directory and picks {@code portsEach} free ports per node. The first is the client port. */
    Cluster(int size, int portsEach) {
        try {
            directory = Files.createTempDirectory("store-bench-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory", e);
        }
        this.portsEach = portsEach;
        ports = Stream.generate(Ports::free).limit((long) portsEach * size).toList();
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
        return nodes.stream().filter(PeerProcess::isAlive).map(PeerProcess::pid).toList();
    }

    /** Lets other processes run before the running nodes. Linux keeps a priority for each thread, and new threads inherit it. */
    public final void lowerPriority() {
        for (long pid : pids()) {
            // A thread may end before renice reaches it, so only the main thread must succeed.
            Shell.run("sh", "-c", "cd /proc/$0/task && renice 15 -p *; renice 15 -p $0", Long.toString(pid));
        }
    }

    /** Returns the directory that holds the files of all nodes. */
    public final Path directory() {
        return directory;
    }

    /** Returns the credentials that may do everything. */
    public ClientCredentials administrator() {
        return ClientCredentials.NONE;
    }

    /** Appends the log of each node to a file in this directory whenever the nodes are stopped. */
    public final void keepLogsIn(Path target) {
        keptLogs = target;
    }

    private void saveLogs() {
        IntStream.range(0, nodes.size()).forEach(this::saveLog);
    }

    private void saveLog(int node) {
        Path target = keptLogs;
        if (target != null) {
            try {
                Files.writeString(
                        target.resolve(name(node) + ".log"),
                        nodes.get(node).log(),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            } catch (IOException e) {
                System.err.println("bench: cannot save the logs in " + target + ": " + e);
            }
        }
    }

    /** Throws if a node has exited. */
    public final void checkAlive() {
        nodes.forEach(PeerProcess::requireRunning);
    }

    /** Waits for a leader and returns its node number. */
    public final int leader() {
        return await(() -> IntStream.range(0, size())
                .filter(node -> role(node) == Role.LEADER)
                .boxed()
                .findFirst());
    }

    /** Kills a node with SIGKILL. */
    public final void kill(int node) {
        nodes.get(node).kill();
    }

    /** Sends SIGTERM to all nodes and waits until they have exited. */
    public final void stop() {
        nodes.stream().map(node -> node.terminate(STOP)).toList().forEach(CompletableFuture::join);
        saveLogs();
        nodes.clear();
    }

    /** Starts all nodes on their existing data, without waiting for them. */
    public final void launch() {
        for (int node = 0; node < endpoints.size(); node++) {
            nodes.add(startProcess(node));
        }
    }

    /** Kills a node with SIGKILL and starts it again, without waiting for it. */
    public final void restart(int node) {
        kill(node);
        saveLog(node);
        nodes.set(node, startProcess(node));
    }

    private PeerProcess startProcess(int node) {
        Path own = directory.resolve(name(node));
        try {
            Files.createDirectories(own);
            NodeCommand command = command(node, own);
            return PeerProcess.start(command.arguments(), command.environment(), own.resolve("node.log"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start node " + name(node) + " in " + own, e);
        }
    }

    /** Waits until each node knows the leader. */
    public final void awaitReady() {
        awaitReady(size());
    }

    /** Waits until the first nodes know the leader. */
    final void awaitReady(int count) {
        IntStream.range(0, count)
                .forEach(node -> await(() -> {
                    checkAlive();
                    return Optional.of(role(node)).filter(role -> role != Role.UNKNOWN);
                }));
    }

    private <T> T await(Supplier<Optional<T>> probe) {
        try {
            return Await.value(START, "a leader", probe);
        } catch (HarnessException e) {
            throw new HarnessException(e.getMessage() + logs(), e);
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

    /** Starts the nodes for the first time, and waits until the cluster is ready. */
    void form() {
        launch();
        awaitReady();
    }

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
            cluster.form();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the member name of a node. */
    public static String name(int node) {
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
        return "; last log lines:\n" + nodes.stream().map(PeerProcess::logTail).collect(Collectors.joining("\n--\n"));
    }

    private synchronized void destroy() {
        if (destroyed) {
            return;
        }
        destroyed = true;
        nodes.forEach(PeerProcess::close);
        saveLogs();
        Node.deleteTree(directory);
    }
}
