package dev.store.bench;

import dev.store.bench.compare.PairedComparison;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench paired}: measures the effect of a change by comparing two checkouts. */
@Command(
        name = "paired",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Compares this checkout with another one. Both clusters run at once and get the load"
                + " alternately, so that variations in the machine's speed affect both alike.")
final class PairedCommand implements Callable<Integer> {
    @Parameters(paramLabel = "BASE", description = "A built checkout. Factors are relative to it.")
    private Path base = Path.of("");

    @Option(
            names = "--workloads",
            split = ",",
            defaultValue = "put@1/3,put@64/9,get@64/9",
            description = "Workloads of `bench compare`, as NAME@CLIENTS/CONNECTIONS.")
    private List<String> workloads = List.of();

    @Option(names = "--rounds", description = "Number of one-second runs on each cluster, for each workload.")
    private int rounds = 12;

    @Option(names = "--warmup", description = "Seconds of warm-up for each workload on each cluster.")
    private int warmUp = 30;

    @Override
    public Integer call() {
        PairedComparison comparison = new PairedComparison(workloads, rounds, Duration.ofSeconds(warmUp), System.err);
        System.out.println(comparison.run(Checkout.requireBuilt(base), Checkout.find()));
        return 0;
    }
}
