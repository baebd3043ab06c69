package dev.store.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The operating system process of one node.
 *
 * <p>The process stops when this JVM exits: through a shutdown hook and, where {@code setpriv} exists, also when this
 * JVM is killed. The kernel ties that signal to the thread that forked (prctl(2)), so nodes must be started on the main
 * thread.
 */
final class NodeProcess implements AutoCloseable {
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

    private final String name;
    private final Path directory;
    private final Process process;

    private NodeProcess(String name, Path directory, Process process) {
        this.name = name;
        this.directory = directory;
        this.process = process;
    }

    /** Starts a node in its own directory. */
    static NodeProcess start(String name, Path directory, NodeCommand command) throws IOException {
        List<String> words = new ArrayList<>();
        if (Files.isExecutable(SETPRIV)) {
            words.addAll(List.of(SETPRIV.toString(), "--pdeathsig", "KILL", "--"));
        }
        words.addAll(command.arguments());
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(directory).toFile()));
        // Do not inherit settings that the shell has for another etcd.
        builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
        builder.environment().putAll(command.environment());
        return new NodeProcess(name, directory, builder.start());
    }

    /**
     * Returns the node's process id. {@code setpriv} and {@code bin/store} exec the node, so the id does not change.
     */
    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Waits for the process to exit, and kills it after 30 seconds. */
    void awaitExit() {
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
        }
    }

    /** Throws, with the last log lines, if the process has exited. */
    void checkAlive() {
        if (!process.isAlive()) {
            throw new ClusterException(
                    "node " + name + " exited with code " + process.exitValue() + "; last log lines:\n" + logTail());
        }
    }

    /** Returns the last lines of the process's output. */
    String logTail() {
        try {
            List<String> lines = Files.readAllLines(log(directory), StandardCharsets.UTF_8);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Path log(Path directory) {
        return directory.resolve("node.log");
    }
}
