package dev.store.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node process, with its ports, directory and log. One thread may inject faults while others send requests. */
public final class Node implements AutoCloseable {

    private final Distribution distribution;
    private final String name;
    private final Path directory;
    private volatile NodeAddress address;
    private volatile FaultDevices devices;
    private volatile Path data;
    private final Map<String, String> settings;
    private volatile @Nullable Process process;
    private volatile @Nullable NodeClient client;
    private volatile boolean paused;
    private volatile boolean hidden;
    private volatile boolean productMemory;
    private volatile Path jars;
    private volatile String token = "";

    Node(
            Distribution distribution,
            String name,
            Path directory,
            Map<String, String> settings,
            NodeAddress address,
            FaultDevices devices) {
        this.distribution = distribution;
        this.jars = distribution.lib();
        this.name = name;
        this.directory = directory;
        this.address = address;
        this.devices = devices;
        this.settings = new TreeMap<>(settings);
        // Turn off the HTTP and DNS ports, whose defaults could collide with another node's ports.
        this.settings.putIfAbsent("http.listen", "");
        this.settings.putIfAbsent("dns.listen", "");
        // A test's node is too short-lived to repay the CPU time.
        this.settings.putIfAbsent("node.warm-up", "false");
        this.settings.put("node.name", name);
        // Use a subdirectory: the root of a simulated disk contains lost+found, and a new node needs an empty
        // directory.
        this.data = (devices.disk() == null ? directory : directory.resolve("disk")).resolve("data");
        this.settings.put("node.data", data.toString());
        setAddresses();
    }

    private void setAddresses() {
        settings.put("client.listen", clientEndpoint());
        settings.put("raft.listen", raftEndpoint());
        settings.put("zookeeper.listen", zookeeperEndpoint());
        settings.put("client.advertise", memberClientEndpoint());
        settings.put("raft.advertise", memberRaftEndpoint());
        if (!address.launch().isEmpty()) {
            // The address is in a network namespace of the harness.
            settings.put("node.insecure-network", "true");
        }
    }

    /** Changes the node's address from its next start on. The node keeps its data. */
    void moveTo(NodeAddress other, FaultDevices moved) {
        address = other;
        devices = moved;
        setAddresses();
    }

    /** Moves the data directory of a stopped node, and uses the new path from the next start on. */
    public void moveData(String directoryName) {
        requireStopped("moving its data");
        Path target = data.resolveSibling(directoryName);
        try {
            Files.move(data, target);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move " + data + " to " + target, e);
        }
        useData(directoryName);
    }

    /** Switches to a sibling of the current data directory from the next start on, whatever the sibling contains. */
    public void useData(String directoryName) {
        requireStopped("changing its data directory");
        data = data.resolveSibling(directoryName);
        settings.put("node.data", data.toString());
    }

    /** Clones this stopped node: same name and settings, a copy of its data directory, and a different address. */
    Node copy(Path home, NodeAddress elsewhere) {
        requireStopped("copying its data");
        Node copy = new Node(distribution, name, home, settings, elsewhere, FaultDevices.NONE);
        DirectoryCopy.copy(data, copy.data);
        return copy;
    }

    private void requireStopped(String before) {
        if (isRunning()) {
            throw new HarnessException(name + " is running; stop it before " + before);
        }
    }

    /** The member name. */
    public String name() {
        return name;
    }

    /** The client port, as host:port. */
    public String clientEndpoint() {
        return address.host() + ":" + address.clientPort();
    }

    public InetSocketAddress clientAddress() {
        NodeAddress now = address;
        return unlessHidden(now.host(), now.clientPort());
    }

    /** The port for ZooKeeper's clients, as host:port. */
    public String zookeeperEndpoint() {
        return address.host() + ":" + address.zookeeperPort();
    }

    InetSocketAddress zookeeperAddress() {
        NodeAddress now = address;
        return unlessHidden(now.host(), now.zookeeperPort());
    }

    private InetSocketAddress unlessHidden(String host, int port) {
        // A connection to an unresolved address fails at once.
        return hidden ? InetSocketAddress.createUnresolved(host, port) : new InetSocketAddress(host, port);
    }

    FaultDevices devices() {
        return devices;
    }

    /** The Raft port, as host:port. */
    public String raftEndpoint() {
        return address.host() + ":" + address.raftPort();
    }

    /** The host:port at which other members reach the client port. This is the proxy, if there is one. */
    String memberClientEndpoint() {
        FaultProxy link = devices.clientProxy();
        return link == null ? clientEndpoint() : link.endpoint();
    }

    /** The host:port at which other members reach the Raft port. This is the proxy, if there is one. */
    String memberRaftEndpoint() {
        FaultProxy link = devices.raftProxy();
        return link == null ? raftEndpoint() : link.endpoint();
    }

    /** The simulated disk. Throws {@link HarnessException} if the node has none. */
    public SimulatedDisk disk() {
        return required(devices.disk(), "disk");
    }

    /** The preloaded library. Throws {@link HarnessException} if the node has none. */
    public Shim shim() {
        return required(devices.shim(), "shim");
    }

    public boolean hasShim() {
        return devices.shim() != null;
    }

    /** The proxy in front of the Raft port. Throws {@link HarnessException} if the node has none. */
    public FaultProxy raftProxy() {
        return required(devices.raftProxy(), "proxy");
    }

    /** The proxies in front of both ports. Throws {@link HarnessException} if the node has none. */
    public List<FaultProxy> proxies() {
        return List.of(required(devices.raftProxy(), "proxy"), required(devices.clientProxy(), "proxy"));
    }

    /** The listening ports of the node's proxies, or an empty list. */
    List<Integer> proxyPorts() {
        return Stream.of(devices.raftProxy(), devices.clientProxy())
                .filter(Objects::nonNull)
                .map(FaultProxy::port)
                .toList();
    }

    /** Kills the node and discards its unsynced data. Returns evidence that the fault took effect. */
    public String losePower() {
        if (isRunning()) {
            kill();
        }
        return disk().losePower();
    }

    /** The data directory. */
    public Path data() {
        return data;
    }

    /** The directory for temporary files. */
    public Path temporary() {
        return directory.resolve("tmp");
    }

    /** The file with the output of all the node's processes. */
    public Path log() {
        return directory.resolve("node.log");
    }

    /** Changes a setting in store.yaml, from the next start on. */
    public void set(String key, String value) {
        settings.put(key, value);
    }

    /** Removes a setting from store.yaml at the next start. */
    public void unset(String key) {
        settings.remove(key);
    }

    /** The value of a setting in store.yaml, or an empty string if it is not set. */
    public String setting(String key) {
        return settings.getOrDefault(key, "");
    }

    /** From the next start on, the node has the memory that {@code bin/store} gives it. */
    public void useProductMemory() {
        productMemory = true;
    }

    /** From the next start on, the node runs the jars of this build, or those of the peer {@code store-release} on its Java. */
    public void useJars(Path lib) {
        jars = lib;
    }

    /** From now on, the clients of this node send this token. */
    public void useToken(String value) {
        token = value;
    }

    String token() {
        return token;
    }

    /** Configures the node to wait until it is added to a cluster, when it next starts with an empty data directory. */
    public void configureToJoin() {
        settings.put("cluster.members", "");
        settings.put("cluster.join", "true");
    }

    /** Starts the process without waiting for it to become ready. */
    public void start() {
        launch(false);
    }

    /**
     * Starts the process so that it still looks stopped to the workloads, until its next start. Other members reach it as usual.
     *
     * @return the only client that reaches the node, which the caller closes
     */
    public NodeClient startHidden() {
        launch(true);
        return new NodeClient(clientEndpoint(), TlsConfig.of(this), this::token);
    }

    private void launch(boolean hide) {
        if (isRunning()) {
            throw new HarnessException(name + " is already running");
        }
        try {
            Files.createDirectories(temporary());
            Files.writeString(settingsFile(), yaml());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + directory, e);
        }
        List<String> command =
                distribution.serverCommand(jars, devices.patches(), productMemory || devices.productMemory());
        // This way, the temporary files of a killed process are deleted with the cluster.
        command.add(1, "-Djava.io.tmpdir=" + temporary());
        command.addAll(List.of("server", "--config", settingsFile().toString()));
        command.addAll(0, address.launch());
        Map<String, String> environment = new TreeMap<>(Map.of("MALLOC_ARENA_MAX", "2", "ROCKSDB_MUSL_LIBC", "false"));
        if (devices.shim() != null) {
            environment.putAll(devices.shim().environment());
        }
        hidden = hide;
        process = ChildProcesses.start(command, directory, log().toFile(), environment);
        replaceClient(connect());
        paused = false;
    }

    /** The settings of the latest start. */
    public Path settingsFile() {
        return directory.resolve("store.yaml");
    }

    /** Opens a new client of this node, with TLS if the node uses it. */
    public NodeClient connect() {
        return hidden
                ? NodeClient.refused(clientEndpoint())
                : new NodeClient(clientEndpoint(), TlsConfig.of(this), this::token);
    }

    /** Whether the process is alive, even if paused. */
    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Fails with the tail of the log if the process has exited. */
    public void requireRunning() {
        if (!isRunning()) {
            throw new HarnessException(name + " has exited; the last lines of its log:\n" + logTail(20));
        }
    }

    /** Whether the process was stopped by {@link #pause}. */
    public boolean isPaused() {
        return paused;
    }

    public long pid() {
        return running().pid();
    }

    /** The shared client that connects to this node only. */
    public NodeClient client() {
        if (client == null) {
            throw new HarnessException(name + " was never started");
        }
        return client;
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        running().destroyForcibly();
        awaitExit(Await.TIMEOUT);
    }

    /** Sends SIGTERM and returns the exit code. */
    public int terminate(Duration limit) {
        ChildProcesses.signal(pid(), "TERM");
        return awaitExit(limit);
    }

    /** Waits for the process to exit and returns the exit code. */
    public int awaitExit(Duration limit) {
        Process ending = running();
        try {
            if (!ending.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new HarnessException(
                        name + " is still running after " + limit + "; the last lines of its log:\n" + logTail(20));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while waiting for the exit of " + name, e);
        }
        replaceClient(NodeClient.refused(clientEndpoint()));
        return ending.exitValue();
    }

    private synchronized void replaceClient(NodeClient next) {
        NodeClient previous = client;
        client = next;
        if (previous != null) {
            previous.close();
        }
    }

    /**
     * Sends SIGSTOP, which freezes the process and leaves its connections open. The kernel stops threads one by one,
     * and on a busy machine may do so after {@code kill} has returned. This method therefore waits until proc(5) shows
     * every thread as stopped.
     */
    public void pause() {
        ChildProcesses.signal(pid(), "STOP");
        paused = true;
        Await.until(Await.TIMEOUT, "all threads of " + name + " to stop", () -> ChildProcesses.isStopped(pid()));
    }

    /** Sends SIGCONT. */
    public void resume() {
        ChildProcesses.signal(pid(), "CONT");
        paused = false;
    }

    /** Deletes the data directory of a stopped node. */
    public void wipe() {
        requireStopped("deleting its data");
        deleteTree(data);
    }

    /** The last lines of the log. */
    public String logTail(int lines) {
        try {
            List<String> all = Files.readAllLines(log(), StandardCharsets.UTF_8);
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }

    /** Kills the process if it is running, and closes the client and the devices. The directory is kept. */
    @Override
    public void close() {
        if (isRunning()) {
            kill();
        }
        if (client != null) {
            client.close();
        }
        devices.close();
    }

    private <T> T required(@Nullable T part, String what) {
        if (part == null) {
            throw new HarnessException(name + " has no " + what + "; enable it in the cluster's layout");
        }
        return part;
    }

    @Override
    public String toString() {
        return name + " (" + clientEndpoint() + ")";
    }

    /** Deletes a directory and its contents, if it exists. */
    public static void deleteTree(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + root, e);
        }
    }

    private Process running() {
        if (process == null) {
            throw new HarnessException(name + " was never started");
        }
        return process;
    }

    /**
     * Renders store.yaml from settings named section.key. Values are quoted so that YAML does not reinterpret values
     * such as n1:1/n2:2 or true.
     */
    private String yaml() {
        StringBuilder text = new StringBuilder();
        String section = "";
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            String[] path = setting.getKey().split("\\.", 2);
            if (!path[0].equals(section)) {
                section = path[0];
                text.append(section).append(":\n");
            }
            text.append("  ")
                    .append(path[1])
                    .append(": \"")
                    .append(setting.getValue())
                    .append("\"\n");
        }
        return text.toString();
    }
}
