package dev.store.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A running server and its log. It is usually a real server that {@code tests/install-peers} has installed. */
public final class PeerProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final int SHOWN_LOG_CHARACTERS = 4_000;

    private final Process process;
    private final Path log;

    private PeerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** The executable of a native server, such as {@code consul}. */
    public static String program(String name) {
        return directory(name).resolve("bin").resolve(name).toString();
    }

    /** The command that runs a class of the project {@code tests/compat/peers/NAME}. */
    public static List<String> java(String name, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                directory(name).resolve("lib") + "/*",
                mainClass));
        command.addAll(arguments);
        return command;
    }

    /** Starts a command in the directory of its log file. */
    public static PeerProcess start(List<String> command, Map<String, String> environment, Path log) {
        try {
            Files.write(log, new byte[0]);
            return new PeerProcess(
                    ChildProcesses.start(command, log.toAbsolutePath().resolveSibling("."), log.toFile(), environment),
                    log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the probe succeeds. If the process exits first or the wait times out, stops it and fails with its log. */
    public PeerProcess awaitReady(BooleanSupplier probe) {
        try {
            Await.until(START_TIMEOUT, "a ready server", () -> !process.isAlive() || probe.getAsBoolean());
            if (!process.isAlive()) {
                throw new IllegalStateException("the server exited with code " + process.exitValue());
            }
            return this;
        } catch (RuntimeException e) {
            close();
            throw new AssertionError(e.getMessage() + "; the last lines of its log:\n" + logTail(), e);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Throws, with the last log lines, if the process has exited. */
    public void requireRunning() {
        if (!process.isAlive()) {
            throw new HarnessException("a server exited with code " + process.exitValue() + "; the last lines of " + log
                    + ":\n" + logTail());
        }
    }

    public long pid() {
        return process.pid();
    }

    /** Sends SIGTERM. The result completes when the process has exited; it is killed after the grace period. */
    public CompletableFuture<?> terminate(Duration grace) {
        process.destroy();
        return process.onExit()
                .completeOnTimeout(process, grace.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(this::kill);
    }

    /** Sends SIGKILL at once, without looking for descendants, and waits for the exit. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Everything that the process has printed. */
    public String log() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String logTail() {
        String text = log();
        return text.substring(Math.max(0, text.length() - SHOWN_LOG_CHARACTERS));
    }

    /** Kills the process and its descendants, and waits for its exit. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        kill();
    }

    /** The directory in which a server is installed. */
    public static Path directory(String name) {
        String configured = System.getenv("STORE_PEERS");
        Path peers = configured == null
                ? Path.of(System.getProperty("user.home"), ".cache", "store-peers")
                : Path.of(configured);
        Path directory = peers.resolve(name);
        if (!Files.exists(directory.resolve("installed"))) {
            throw new AssertionError(name + " is not in " + peers + "; run tests/install-peers " + name);
        }
        return directory;
    }
}
