package dev.store.jepsen;

import dev.store.jepsen.seededbugs.ModelTests;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code jepsen models} command: run model-based tests of locks, services, configuration and the Java client. */
@Command(
        name = "models",
        mixinStandardHelpOptions = true,
        description =
                "Run model-based tests of locks, services, configuration and the Java client with consecutive seeds.")
final class ModelsCommand implements Callable<Integer> {
    private static final long SECONDS_A_MINUTE = 60;

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            defaultValue = ".*",
            description = "Run only the models whose name matches.")
    private String only = ".*";

    @Option(
            names = "--minutes",
            paramLabel = "N",
            defaultValue = "1",
            description = "How long each model runs; 0 runs one seed. Default: ${DEFAULT-VALUE}.")
    private long minutes;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The first seed. Default: the one after the last seed that was run.")
    private @Nullable Long seed;

    @Option(
            names = "--output",
            paramLabel = "DIR",
            description = "The directory for the server's data and log, and each model's next seed. Default:"
                    + " target/jepsen/models.")
    private @Nullable Path output;

    @Override
    public Integer call() {
        Path directory =
                output == null ? Path.of(System.getProperty("store.home", "."), "target", "jepsen", "models") : output;
        return new ModelTests(directory, List.of())
                        .run(only, seed == null ? ModelTests.CONTINUE : seed, minutes * SECONDS_A_MINUTE, null)
                ? 0
                : 1;
    }
}
