package dev.store.cli.cluster;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Starts and stops the process of one node. */
final class NodeProcess {
    private static final int TAIL_LINES = 15;
    private static final int TAIL_BYTES = 16 * 1024;

    private final LocalNode node;
    private final List<String> launcher;

    /** The size of the log before {@link #start}. Earlier lines belong to earlier runs of the node. */
    private long logOffset;

    /** The process that {@link #start} created. */
    private @Nullable Process child;

    /**
     * Creates a handle for a node.
     *
     * @param launcher the command that starts a server, to which {@code --config FILE} is appended
     */
    NodeProcess(LocalNode node, List<String> launcher) {
        this.node = node;
        this.launcher = List.copyOf(launcher);
    }

    LocalNode node() {
        return node;
    }

    /** Returns the node's process, or empty if it is not running. */
    Optional<ProcessHandle> running() {
        return PidFile.find(node);
    }

    /** Starts the node, which must not be running. The process outlives this command and its terminal. */
    ProcessHandle start() throws IOException {
        PortCheck.requireFree(node);
        DataDirectorySetting.relocateIfMoved(node);
        List<String> command = new ArrayList<>(detached());
        command.addAll(launcher);
        command.add("--config");
        command.add(node.config().toString());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.directory(node.directory().toFile());
        builder.redirectInput(new File("/dev/null"));
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(node.log().toFile()));
        builder.environment().keySet().removeIf(variable -> !isInherited(variable));
        logOffset = node.log().toFile().length();
        child = builder.start();
        ProcessHandle process = child.toHandle();
        PidFile.write(node, process);
        return process;
    }

    /** A node must not read this command's variables as settings that override its own name, ports or directory. */
    static boolean isInherited(String variable) {
        return !variable.startsWith("STORE_")
                || variable.startsWith("STORE_ADAPTER")
                || List.of(
                                "STORE_SERVER_JVM_OPTS",
                                "STORE_TRAINING",
                                "STORE_JIT",
                                "STORE_NODE_WARM_UP",
                                "STORE_CLUSTER_MAX_FEATURE_LEVEL")
                        .contains(variable);
    }

    /** Returns the prefix that starts a new session, so that Ctrl-C or closing the terminal does not stop the node. */
    private static List<String> detached() {
        for (String directory : List.of("/usr/bin", "/bin", "/usr/local/bin", "/opt/homebrew/bin")) {
            Path setsid = Path.of(directory, "setsid");
            if (Files.isExecutable(setsid)) {
                return List.of(setsid.toString());
            }
        }
        return List.of("nohup");
    }

    /** Sends SIGTERM and waits for the node to exit. Returns false if it was not running. */
    boolean stop(long timeoutMillis) throws IOException {
        return terminate(false, timeoutMillis);
    }

    /** Sends SIGKILL and waits for the node to exit. Returns false if it was not running. */
    boolean kill(long timeoutMillis) throws IOException {
        return terminate(true, timeoutMillis);
    }

    private boolean terminate(boolean forcibly, long timeoutMillis) throws IOException {
        Optional<ProcessHandle> process = running();
        if (process.isEmpty()) {
            PidFile.delete(node);
            return false;
        }
        CompletableFuture<ProcessHandle> exit = process.get().onExit();
        if (forcibly) {
            process.get().destroyForcibly();
        } else {
            process.get().destroy();
        }
        try {
            exit.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new LocalFailure(
                    "STILL_RUNS",
                    node.name() + " (pid " + process.get().pid() + ") did not exit within " + timeoutMillis + " ms",
                    "Its log is " + node.log() + "; `store cluster kill " + node.number() + "` kills it immediately.",
                    ExitCode.FAILED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocalFailure("INTERRUPTED", "interrupted", "", ExitCode.FAILED);
        }
        PidFile.delete(node);
        return true;
    }

    /** Returns the exit code of the started node, which is the only hint if the node was killed before it could log. */
    Optional<Integer> exitCode() {
        try {
            // Another thread reaps the process.
            return child != null && child.waitFor(5, TimeUnit.SECONDS)
                    ? Optional.of(child.exitValue())
                    : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Returns the last lines that the node has logged since its start, for the message that reports its exit. */
    String logTail() {
        try (InputStream log = Files.newInputStream(node.log())) {
            log.skipNBytes(Math.max(logOffset, Files.size(node.log()) - TAIL_BYTES));
            List<String> lines = new String(log.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            StringBuilder tail = new StringBuilder();
            for (String line : lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())) {
                tail.append("\n    ").append(line);
            }
            return tail.toString();
        } catch (IOException e) {
            return "";
        }
    }
}
