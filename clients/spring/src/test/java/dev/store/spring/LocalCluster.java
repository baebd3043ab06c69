package dev.store.spring;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster of three local processes, started and killed with the command line. */
final class LocalCluster implements AutoCloseable {
    private static final int BASE_PORT = 24_700;

    private final Path store;
    private final Path directory;

    LocalCluster(Path directory) {
        this.directory = directory;
        store = Path.of("..", "..", "bin", "store").toAbsolutePath().normalize();
        run("cluster", "start", "--base-port", Integer.toString(BASE_PORT));
    }

    String endpoints() {
        return "127.0.0.1:" + BASE_PORT + ",127.0.0.1:" + (BASE_PORT + 10) + ",127.0.0.1:" + (BASE_PORT + 20);
    }

    /** Runs the command line, and fails with its output if the command fails. */
    final String run(String... arguments) {
        List<String> command = new ArrayList<>(List.of(store.toString()));
        command.addAll(List.of(arguments));
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("STORE_LOCAL_DIR", directory.toString());
            builder.environment().put("STORE_ENDPOINTS", endpoints());
            // The default of 5 s assumes an idle machine.
            builder.environment().put("STORE_TIMEOUT", "60s");
            // Use a file, because the nodes outlive the command and would keep a pipe open.
            Path output = directory.resolveSibling("output-" + System.nanoTime());
            Process process = builder.redirectOutput(output.toFile()).start();
            int code = process.waitFor();
            String text = java.nio.file.Files.readString(output, StandardCharsets.UTF_8);
            if (code != 0) {
                throw new AssertionError(command + " exited with " + code + ": " + text);
            }
            return text;
        } catch (IOException e) {
            throw new AssertionError(command.toString(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(command.toString(), e);
        }
    }

    @Override
    public void close() {
        run("cluster", "destroy", "--yes");
    }
}
