package dev.store.bench;

import dev.store.bench.soak.SoakRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench soak}: shows whether a cluster's resource usage grows with its age. */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = "Runs three nodes under a steady workload whose names never repeat, and plots their memory,"
                + " threads, files, disk and latency.")
final class SoakCommand implements Callable<Integer> {
    private static final int MAX_MINUTES = 7 * 24 * 60;

    @Option(names = "--minutes", description = "Length of the run. Default: ${DEFAULT-VALUE}.")
    private int minutes = 130;

    @Option(names = "--output", description = "New directory for the results. Default: target/bench/soak-TIME.")
    private Path output = Path.of("target", "bench", "soak-" + Instant.now().getEpochSecond());

    @Override
    public Integer call() throws Exception {
        if (minutes < 1 || minutes > MAX_MINUTES) {
            throw new IllegalArgumentException("--minutes: " + minutes + " (expected: 1 to " + MAX_MINUTES + ")");
        }
        if (Files.exists(output)) {
            throw new IllegalArgumentException("--output: " + output + " exists (expected: a new directory)");
        }
        Files.createDirectories(output);
        System.err.println("bench: the results are in " + output.toAbsolutePath());
        List<String> problems = SoakRun.run(Checkout.find(), minutes, output);
        problems.forEach(problem -> System.err.println("bench: " + problem));
        return problems.isEmpty() ? 0 : 1;
    }
}
