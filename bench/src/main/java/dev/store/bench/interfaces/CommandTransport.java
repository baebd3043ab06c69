package dev.store.bench.interfaces;

import dev.store.bench.cluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs steps of the form {@code RUN ARGUMENTS} as {@code store} commands, in the cluster's directory. {@code FILE NAME TEXT} writes a file there
 * instead.
 *
 * @param replacement the step that is run in place of a script's
 */
record CommandTransport(Path program, Cluster cluster, UnaryOperator<Script.Step> replacement) implements Transport {
    static final String RUN = "RUN";

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        return Transport.blocking(() -> {
            if (step.method().equals(RUN)) {
                return run(replacement.apply(step));
            }
            Path file = cluster.directory().resolve(step.path());
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.writeString(file, step.body());
            return Reply.of(0);
        });
    }

    private Reply run(Script.Step step) throws IOException, InterruptedException {
        List<String> words = List.of((step.path() + " " + step.body()).strip().split(" ", -1));
        ProcessBuilder command = new ProcessBuilder(Stream.concat(Stream.of(program.toString()), words.stream())
                        .toList())
                .directory(cluster.directory().toFile())
                .redirectErrorStream(true);
        command.environment().put("STORE_ENDPOINTS", String.join(",", cluster.endpoints()));
        command.environment()
                .put(
                        "STORE_CONFIG",
                        cluster.directory().resolve("contexts.yaml").toString());
        Process process = command.start();
        process.getOutputStream().close();
        byte[] output = process.getInputStream().readAllBytes();
        Supplier<String> text = () -> new String(output, StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    "store " + String.join(" ", words) + ": " + text.get().strip());
        }
        return new Reply(output.length, text, 0);
    }

    @Override
    public void close() {}
}
