package dev.store.cli.cluster;

import dev.store.cli.call.Credentials;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts, stops and deletes a cluster of node processes on this machine. */
final class LocalCluster {
    /** Longer than a node needs to transfer leadership and shut down; see node.shutdown-timeout. */
    private static final long STOP_MILLIS = 60_000;

    private static final long KILL_MILLIS = 10_000;
    private static final long POLL_MILLIS = 100;

    private final ClusterLayout layout;
    private final List<String> launcher;

    /**
     * Creates a handle for a cluster.
     *
     * @param launcher the command that starts a server
     */
    LocalCluster(ClusterLayout layout, List<String> launcher) {
        this.layout = layout;
        this.launcher = List.copyOf(launcher);
    }

    /** Opens the cluster that is saved in a directory. */
    static LocalCluster existing(Path directory, List<String> launcher) {
        ClusterLayout layout = ClusterLayout.read(directory)
                .orElseThrow(() -> new LocalFailure(
                        "NO_CLUSTER",
                        "there is no cluster in " + directory,
                        "Start one with `store cluster start`, or specify its directory with --dir.",
                        ExitCode.NO));
        return new LocalCluster(layout, launcher);
    }

    /** Returns the cluster's layout. */
    ClusterLayout layout() {
        return layout;
    }

    /** Starts the nodes that are not running, and waits until all of them know a leader. */
    void start(long timeoutMillis, Progress progress) throws IOException {
        start(timeoutMillis, progress, null);
    }

    /** @param nacos the ports to add to the nodes' settings first; null for none */
    void start(long timeoutMillis, Progress progress, @Nullable LocalNacosPorts nacos) throws IOException {
        ClusterDirectory.requireUsable(layout.directory());
        try (FileChannel lock = ClusterDirectory.lock(layout.directory())) {
            List<LocalNode> absent = new ArrayList<>();
            for (LocalNode node : layout.nodes()) {
                if (process(node).running().isEmpty()) {
                    absent.add(node);
                }
            }
            if (nacos != null) {
                nacos.check(absent);
            }
            if (absent.isEmpty() && !awaitsAccessControl()) {
                throw new LocalFailure(
                        "ALREADY_RUNS",
                        "the cluster in " + layout.directory() + " is already running",
                        "`store cluster status` shows it. To start a second cluster, pass both --dir and"
                                + " --base-port.",
                        ExitCode.CONFLICT);
            }
            // Check all ports before starting any node, so that a conflict does not leave a partial cluster.
            for (LocalNode node : absent) {
                PortCheck.requireFree(node);
            }
            if (ClusterLayout.read(layout.directory()).isEmpty()) {
                layout.write();
            }
            if (nacos != null) {
                nacos.write();
            }
            List<NodeProcess> started = new ArrayList<>();
            for (LocalNode node : absent) {
                started.add(start(node, progress));
            }
            awaitLeader(
                    absent.isEmpty()
                            ? layout.nodes().stream().map(this::process).toList()
                            : started,
                    timeoutMillis,
                    progress);
            if (layout.secure()) {
                progress.status("enabling access control");
                new LocalSecurity(layout.directory()).enforce(layout);
            }
        } catch (FileSystemException e) {
            throw ClusterDirectory.unusable(layout.directory(), e);
        }
    }

    /** Whether the first start of a secured cluster has not finished. */
    private boolean awaitsAccessControl() {
        return layout.secure() && !Files.exists(new LocalSecurity(layout.directory()).token());
    }

    private String securityHint() {
        return awaitsAccessControl()
                ? " Access control is not enforced yet; run `store cluster start` again to finish."
                : "";
    }

    private NodeProcess start(LocalNode node, Progress progress) throws IOException {
        PortCheck.zooKeeperWarning(node).ifPresent(progress::line);
        NodeProcess process = process(node);
        long pid = process.start().pid();
        progress.line(node.name() + "   " + node.endpoint() + "   pid " + pid);
        return process;
    }

    private void awaitLeader(List<NodeProcess> started, long timeoutMillis, Progress progress) {
        long begin = System.nanoTime();
        Credentials credentials = layout.credentials();
        while (true) {
            List<NodeState> states = new ArrayList<>();
            boolean allHaveLeader = true;
            for (NodeProcess process : started) {
                NodeState state = NodeState.of(process.node(), credentials);
                states.add(state);
                allHaveLeader &= state.hasLeader();
                if (state.pid() == 0) {
                    throw exitedDuringStartup(process);
                }
            }
            long millis = (System.nanoTime() - begin) / 1_000_000;
            if (allHaveLeader) {
                progress.line("ready after " + millis / 1000 + "." + millis / 100 % 10 + " s");
                return;
            }
            StringBuilder summary = new StringBuilder();
            for (NodeState state : states) {
                summary.append(summary.isEmpty() ? "" : ", ").append(state.describe());
            }
            if (millis > timeoutMillis) {
                throw new LocalFailure(
                        "NOT_READY",
                        "the cluster has no leader after " + millis / 1000 + " s: " + summary,
                        "The nodes keep trying. Their logs are in " + layout.directory()
                                + "/node*/store.log; `store cluster stop` stops them." + securityHint(),
                        ExitCode.UNAVAILABLE);
            }
            progress.status(millis / 1000 + " s: " + summary);
            sleep();
        }
    }

    private LocalFailure exitedDuringStartup(NodeProcess process) {
        LocalNode node = process.node();
        return new LocalFailure(
                "NODE_ENDED",
                node.name() + " exited during startup. Last lines of its log " + node.log() + ":" + process.logTail(),
                process.exitCode()
                                .map(code -> "Its exit code was " + code + ". ")
                                .orElse("") + "The other nodes are still running; `store cluster stop` stops them."
                        + securityHint(),
                ExitCode.FAILED);
    }

    /** Returns the state of each node. */
    List<NodeState> states() {
        Credentials credentials = layout.credentials();
        return layout.nodes().stream()
                .map(node -> NodeState.of(node, credentials))
                .toList();
    }

    /** Stops the nodes gracefully, one after another, and returns how many were running. */
    int stop(Progress progress) throws IOException {
        try (FileChannel lock = ClusterDirectory.lock(layout.directory())) {
            int stopped = 0;
            for (LocalNode node : layout.nodes()) {
                progress.status("stopping " + node.name());
                if (process(node).stop(STOP_MILLIS)) {
                    stopped++;
                    progress.line(node.name() + " stopped");
                }
            }
            return stopped;
        }
    }

    /** Stops a node if it is running, and starts it again. */
    void restart(int number, long timeoutMillis, Progress progress) throws IOException {
        LocalNode node = layout.node(number);
        NodeProcess started;
        try (FileChannel lock = ClusterDirectory.lock(layout.directory())) {
            progress.status("stopping " + node.name());
            if (process(node).stop(STOP_MILLIS)) {
                progress.line(node.name() + " stopped");
            }
            started = start(node, progress);
        }
        // Wait without the lock: electing a leader may require another command to start a second node.
        awaitLeader(List.of(started), timeoutMillis, progress);
    }

    /** Kills a node with SIGKILL. Returns false if it was not running. */
    boolean kill(int number) throws IOException {
        LocalNode node = layout.node(number);
        try (FileChannel lock = ClusterDirectory.lock(layout.directory())) {
            return process(node).kill(KILL_MILLIS);
        }
    }

    /** Kills all nodes and deletes their data. */
    void destroy() throws IOException {
        try (FileChannel lock = ClusterDirectory.lock(layout.directory())) {
            for (LocalNode node : layout.nodes()) {
                process(node).kill(KILL_MILLIS);
            }
            for (LocalNode node : layout.nodes()) {
                ClusterDirectory.delete(node.directory());
            }
            if (layout.secure()) {
                new LocalSecurity(layout.directory()).delete();
            }
            Files.deleteIfExists(layout.masterKey());
            Files.deleteIfExists(layout.directory().resolve("cluster.properties"));
            Files.deleteIfExists(layout.directory().resolve("lock"));
        }
        // Keep the directory if it contains other files.
        try {
            Files.deleteIfExists(layout.directory());
        } catch (DirectoryNotEmptyException e) {
            return;
        }
    }

    private NodeProcess process(LocalNode node) {
        return new NodeProcess(node, launcher);
    }

    private static void sleep() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalFailure("INTERRUPTED", "interrupted", "", ExitCode.FAILED);
        }
    }
}
