package dev.store.jepsen.seededbugs;

import dev.store.harness.Distribution;
import dev.store.harness.HarnessException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the model-based tests from the server's test sources, together with a server in a separate JVM. They simulate
 * applications that cancel, time out and reconnect at any step, and check the results against a model of each service.
 *
 * @param directory the directory for the server's data and log, and for each model's next seed
 * @param patches class directories that precede the distribution on the class path
 */
public record ModelTests(Path directory, List<Path> patches) {
    /** A seed argument that means: continue after the last seed that was run in this directory. */
    public static final long CONTINUE = -1;

    private static final String MAIN = "dev.store.server.model.ModelRunner";

    public ModelTests {
        patches = List.copyOf(patches);
    }

    /**
     * Runs the models with consecutive seeds.
     *
     * @param models a pattern of model names
     * @param seed the first seed of each model, or {@link #CONTINUE}
     * @param seconds how long each model runs
     * @param output the file for the results, or null for this process's standard output
     * @return whether all guarantees held
     */
    public boolean run(String models, long seed, long seconds, @Nullable Path output) {
        Distribution distribution = Distribution.find();
        Path tests = distribution.home().resolve("store-server/node/target/test-classes");
        if (!Files.isDirectory(tests)) {
            throw new HarnessException(
                    "no " + tests + " (expected: compiled tests; run mvn package, not with" + " -Dmaven.test.skip)");
        }
        List<Path> first = new ArrayList<>(patches);
        first.add(tests);
        ProcessBuilder builder = new ProcessBuilder(distribution.testCommand(first, MAIN));
        builder.command().addAll(List.of(models, "" + seed, "" + seconds, directory.toString()));
        try {
            Files.createDirectories(directory);
            builder.redirectError(ProcessBuilder.Redirect.appendTo(
                    directory.resolve("log.txt").toFile()));
            builder.redirectOutput(
                    output == null ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.to(output.toFile()));
            Process process = builder.start();
            Thread end = new Thread(process::destroyForcibly);
            Runtime.getRuntime().addShutdownHook(end);
            int code = process.waitFor();
            Runtime.getRuntime().removeShutdownHook(end);
            return switch (code) {
                case 0 -> true;
                case 1 -> false;
                case 2 ->
                    throw new IllegalArgumentException(
                            "--only: " + models + " (expected: a pattern that matches a model's name)");
                default ->
                    throw new HarnessException(
                            "the models exited with code " + code + "; see " + directory + "/log.txt");
            };
        } catch (IOException e) {
            throw new HarnessException("cannot run the models in " + directory, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted while the models ran", e);
        }
    }

    /** The next seed of a model. */
    long next(String model) {
        Path next = directory.resolve(model + ".next");
        try {
            return Long.parseLong(Files.readString(next).strip());
        } catch (IOException e) {
            throw new HarnessException("cannot read " + next, e);
        }
    }
}
