package dev.store.cli.cluster;

import dev.store.cli.call.Credentials;
import dev.store.cli.command.ExitCode;
import dev.store.cli.command.LocalFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts, stops and deletes a cluster of node processes on this machine. */
final class LocalCluster {
    /** Longer than a node needs to transfer leadership and shut down; see node.shutdown-timeout. */
    private static final long STOP_MILLIS = 60_000;

    private static final long KILL_MILLIS = 10_000;
    private static final long POLL_MILLIS = 100;

    private final Plan plan;
    private final List<String> launcher;

    /**
     * Creates a handle for a cluster.
     *
     * @param launcher the command that starts a server
     */
    LocalCluster(Plan plan, List<String> launcher) {
        this.plan = plan;
        this.launcher = List.copyOf(launcher);
    }

    /** Opens the cluster that is saved in a directory. */
    static LocalCluster existing(Path folder, List<String> launcher) {
        Plan plan = Plan.read(folder)
                .orElseThrow(() -> new LocalFailure(
                        "NO_CLUSTER",
                        "there is no cluster in " + folder,
                        "Start one with `store cluster start`, or specify its directory with --dir.",
                        ExitCode.NO));
        return new LocalCluster(plan, launcher);
    }

    /** Returns the cluster's layout. */
    Plan plan() {
        return plan;
    }

    /** Starts the nodes that are not running, and waits until all of them know a leader. */
    void start(long timeoutMillis, Progress progress) throws IOException {
        Folder.requireUsable(plan.folder());
        try (FileChannel lock = Folder.lock(plan.folder())) {
            List<LocalNode> absent = new ArrayList<>();
            for (LocalNode node : plan.nodes()) {
                if (process(node).running().isEmpty()) {
                    absent.add(node);
                }
            }
            if (absent.isEmpty()) {
                throw new LocalFailure(
                        "ALREADY_RUNS",
                        "the cluster in " + plan.folder() + " is already running",
                        "`store cluster status` shows it. To start a second cluster, pass both --dir and"
                                + " --base-port.",
                        ExitCode.CONFLICT);
            }
            // Check all ports before starting any node, so that a conflict does not leave a partial cluster.
            for (LocalNode node : absent) {
                PortCheck.requireFree(node);
            }
            if (Plan.read(plan.folder()).isEmpty()) {
                plan.write();
            }
            for (LocalNode node : absent) {
                start(node, progress);
            }
            awaitLeader(absent, timeoutMillis, progress);
            if (plan.secure()) {
                progress.waiting("enabling access control");
                new LocalSecurity(plan.folder()).enforce(plan);
            }
        } catch (FileSystemException e) {
            throw Folder.unusable(plan.folder(), e);
        }
    }

    private void start(LocalNode node, Progress progress) throws IOException {
        ProcessHandle started = process(node).start();
        progress.line(node.name() + "   " + node.endpoint() + "   pid " + started.pid());
    }

    private void awaitLeader(List<LocalNode> started, long timeoutMillis, Progress progress) {
        long begin = System.nanoTime();
        Credentials approach = plan.approach();
        while (true) {
            List<NodeState> states = new ArrayList<>();
            boolean led = true;
            for (LocalNode node : started) {
                NodeState state = NodeState.of(node, approach);
                states.add(state);
                led &= state.led();
                if (state.pid() == 0) {
                    throw ended(node);
                }
            }
            long millis = (System.nanoTime() - begin) / 1_000_000;
            if (led) {
                progress.line("ready after " + millis / 1000 + "." + millis / 100 % 10 + " s");
                return;
            }
            StringBuilder words = new StringBuilder();
            for (NodeState state : states) {
                words.append(words.isEmpty() ? "" : ", ").append(state.words());
            }
            if (millis > timeoutMillis) {
                throw new LocalFailure(
                        "NOT_READY",
                        "the cluster has no leader after " + millis / 1000 + " s: " + words,
                        "The nodes keep trying. Their logs are in " + plan.folder()
                                + "/node*/store.log; `store cluster stop` stops them.",
                        ExitCode.UNAVAILABLE);
            }
            progress.waiting(millis / 1000 + " s: " + words);
            sleep();
        }
    }

    private LocalFailure ended(LocalNode node) {
        return new LocalFailure(
                "NODE_ENDED",
                node.name() + " exited during startup. Last lines of its log " + node.log() + ":"
                        + process(node).logTail(),
                "The other nodes are still running; `store cluster stop` stops them.",
                ExitCode.FAILED);
    }

    /** Returns the state of each node. */
    List<NodeState> states() {
        Credentials approach = plan.approach();
        return plan.nodes().stream().map(node -> NodeState.of(node, approach)).toList();
    }

    /** Stops the nodes gracefully, one after another, and returns how many were running. */
    int stop(Progress progress) throws IOException {
        try (FileChannel lock = Folder.lock(plan.folder())) {
            int stopped = 0;
            for (LocalNode node : plan.nodes()) {
                progress.waiting("stopping " + node.name());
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
        LocalNode node = plan.node(number);
        try (FileChannel lock = Folder.lock(plan.folder())) {
            progress.waiting("stopping " + node.name());
            if (process(node).stop(STOP_MILLIS)) {
                progress.line(node.name() + " stopped");
            }
            start(node, progress);
        }
        // Wait without the lock: electing a leader may require another command to start a second node.
        awaitLeader(List.of(node), timeoutMillis, progress);
    }

    /** Kills a node with SIGKILL. Returns false if it was not running. */
    boolean kill(int number) throws IOException {
        LocalNode node = plan.node(number);
        try (FileChannel lock = Folder.lock(plan.folder())) {
            return process(node).kill(KILL_MILLIS);
        }
    }

    /** Kills all nodes and deletes their data. */
    void destroy() throws IOException {
        try (FileChannel lock = Folder.lock(plan.folder())) {
            for (LocalNode node : plan.nodes()) {
                process(node).kill(KILL_MILLIS);
            }
            for (LocalNode node : plan.nodes()) {
                Folder.delete(node.folder());
            }
            if (plan.secure()) {
                new LocalSecurity(plan.folder()).delete();
            }
            Files.deleteIfExists(plan.folder().resolve("cluster.properties"));
            Files.deleteIfExists(plan.folder().resolve("lock"));
        }
        // Keep the directory if it contains other files.
        try {
            Files.deleteIfExists(plan.folder());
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
