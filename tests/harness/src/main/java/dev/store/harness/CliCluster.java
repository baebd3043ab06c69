package dev.store.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A cluster started by {@code store cluster start}, with or without {@code --secure}. Its temporary directory is
 * deleted when it is closed.
 */
public final class CliCluster implements AutoCloseable {
    private static final Pattern PID = Pattern.compile("\"pid\": ?(\\d+)");
    private static final Pattern ENDPOINT = Pattern.compile("\"endpoint\": ?\"([^\"]+)\"");

    private final Path home;
    private final Path directory;
    private final List<String> endpoints;
    private final List<Long> pids;
    /** The nodes outlive the process that started them, so this shutdown hook stops them on ^C. */
    private final Thread shutdownHook = new Thread(this::destroy, "cli-cluster-cleanup");

    private CliCluster(Path home, Path directory, String output) {
        this.home = home;
        this.directory = directory;
        this.endpoints = findAll(ENDPOINT, output);
        this.pids = findAll(PID, output).stream().map(Long::valueOf).toList();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Starts three nodes and waits until they have a leader. */
    public static CliCluster start(Path home, boolean secure) {
        new Distribution(home).prepareArchive();
        try {
            Path directory = Files.createTempDirectory("store-cluster-");
            int base = StoreCommand.freeBasePort();
            List<String> start =
                    new ArrayList<>(List.of("cluster", "start", "--base-port", Integer.toString(base), "-o", "json"));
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

    /** Runs a {@code store} command against this cluster, and returns its output. Throws if it fails. */
    public String run(String... arguments) {
        return run(home, directory, List.of(arguments), "STORE_ENDPOINTS=" + String.join(",", endpoints));
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        destroy();
    }

    private void destroy() {
        try {
            run(home, directory, List.of("cluster", "destroy", "--yes"));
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

    /** Leaves the user's own contexts file alone. The default timeout of 5 s would assume an idle machine. */
    private static String run(Path home, Path directory, List<String> arguments, String... variables) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "STORE_LOCAL_DIR=" + directory,
                "STORE_CONFIG=" + contexts(directory),
                "STORE_TIMEOUT=60s",
                "STORE_NODE_WARM_UP=false"));
        command.addAll(List.of(variables));
        command.add(new Distribution(home).command().toString());
        command.addAll(arguments);
        return Shell.run(command);
    }
}
