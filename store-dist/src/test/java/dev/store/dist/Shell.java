package dev.store.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the {@code store} command of the installation layout in a separate working directory. */
final class Shell {
    private static final Path STORE = Path.of("target/store/bin/store").toAbsolutePath();

    private final Path directory;
    private final String endpoints;

    Shell(Path directory, String endpoints) {
        this.directory = directory;
        this.endpoints = endpoints;
    }

    /** A command that was started, and the file with its standard output and error. */
    record Job(Process process, Path file) implements AutoCloseable {
        String output() {
            try {
                return Files.readString(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }

    Job start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(STORE.toString()));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("STORE_"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("XDG_CONFIG_HOME", directory.resolve("config").toString());
        environment.put("STORE_LOCAL_DIR", directory.resolve("cluster").toString());
        environment.put("STORE_ENDPOINTS", endpoints);
        environment.put("STORE_TIMEOUT", "60s");
        // So few short-lived processes repay neither a class archive nor the optimizing compiler.
        environment.put("STORE_TRAINING", "off");
        // A warm-up takes more CPU time than a start, so only the single node has one.
        environment.put("STORE_NODE_WARM_UP", String.valueOf(arguments[0].equals("server")));
        environment.merge("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1", (inherited, own) -> inherited + " " + own);
        return new Job(builder.start(), output);
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String... arguments) throws IOException, InterruptedException {
        try (Job job = start(arguments)) {
            int exitCode = job.process().waitFor();
            assertThat(exitCode).as(job.output()).isZero();
            return job.output();
        }
    }
}
