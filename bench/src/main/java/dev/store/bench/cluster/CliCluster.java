package dev.store.bench.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A cluster started by {@code store cluster start}, with or without {@code --secure}. Its temporary directory is
 * deleted when it is closed.
 */
public final class CliCluster implements AutoCloseable {
    private static final Pattern PID = Pattern.compile("\"pid\": ?(\\d+)");
    private static final Pattern ENDPOINT = Pattern.compile("\"endpoint\": ?\"([^\"]+)\"");
    private static final int PORTS_EACH = 10;
    private static final int NODES = 3;

    private final Path home;
    private final Path directory;
    private final List<String> endpoints;
    private final List<Long> pids;
    /** The nodes outlive the process that started them, so this shutdown hook stops them on ^C. */
    private final Thread shutdownHook = new Thread(this::destroy, "bench-interrupted");

    private CliCluster(Path home, Path directory, String output) {
        this.home = home;
        this.directory = directory;
        this.endpoints = findAll(ENDPOINT, output);
        this.pids = findAll(PID, output).stream().map(Long::valueOf).toList();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Starts three nodes and waits until they have a leader. */
    public static CliCluster start(Path home, boolean secure) {
        try {
            Path directory = Files.createTempDirectory("store-bench-");
            int base = 12_000 + PORTS_EACH * NODES * ThreadLocalRandom.current().nextInt(600);
            List<String> start = new ArrayList<>(List.of(
                    "cluster",
                    "start",
                    "--dir",
                    directory.toString(),
                    "--base-port",
                    Integer.toString(base),
                    "-o",
                    "json"));
            if (secure) {
                start.add("--secure");
            }
            return new CliCluster(home, directory, run(home, directory, start));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start a cluster", e);
        }
    }

    /** Returns the client endpoint of each node, as host:port. */
    public List<String> endpoints() {
        return endpoints;
    }

    /** Returns the process ids of the nodes. */
    public List<Long> pids() {
        return pids;
    }

    /** Returns the directory that holds the data of all nodes. */
    public Path directory() {
        return directory;
    }

    /** Returns the CA certificate of a secured cluster. */
    public File caCertificate() {
        return directory.resolve("certificates/ca.pem").toFile();
    }

    /** Returns the administrator token of a secured cluster. */
    public String token() {
        try {
            return Files.readString(directory.resolve("administrator.token")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("no token in " + directory, e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        destroy();
    }

    private void destroy() {
        try {
            run(home, directory, List.of("cluster", "destroy", "--dir", directory.toString(), "--yes"));
            Files.deleteIfExists(contexts(directory));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot destroy the cluster in " + directory, e);
        }
    }

    private static List<String> findAll(Pattern pattern, String output) {
        return pattern.matcher(output)
                .results()
                .map((MatchResult each) -> each.group(1))
                .toList();
    }

    private static Path contexts(Path directory) {
        return directory.resolveSibling(directory.getFileName() + "-contexts.yaml");
    }

    private static String run(Path home, Path directory, List<String> arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(home.resolve(LocalCluster.LAUNCHER).toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // Do not modify the user's own contexts file.
        builder.environment().put("STORE_CONFIG", contexts(directory).toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new ClusterException(String.join(" ", command) + " exited with " + process.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted: " + String.join(" ", command));
        }
        return output;
    }
}
