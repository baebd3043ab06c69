package dev.store.bench;

import dev.store.bench.compare.Scenario;
import dev.store.bench.compare.Summary;
import dev.store.bench.compare.SystemUnderTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench summary}: produces the table in docs/internals/performance.md. */
@Command(
        name = "summary",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Benchmarks Store and etcd on fresh three-node clusters, cold and warm, and prints one table."
                + " Run bench/build-etcd first to compare with the newest etcd.")
final class SummaryCommand implements Callable<Integer> {
    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "etcd,store-etcd",
            description = "etcd, store-etcd (Store over etcd's protocol), store (over its own API). "
                    + "Factors are relative to the first.")
    private List<String> systems = List.of();

    @Option(
            names = "--scenarios",
            split = ",",
            defaultValue = "low-rate,sequential,load",
            description = "Each scenario gets a fresh cluster.")
    private List<String> scenarios = List.of();

    @Option(names = "--blocks", description = "Number of repetitions. The order of the systems alternates.")
    private int blocks = 3;

    @Option(names = "--warmup", description = "Seconds of load before the first measurement of the load scenario.")
    private int warmUp = 60;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 10;

    @Option(
            names = "--profile",
            description = "Also print CPU time, allocation and context switches per operation, by thread group. "
                    + "This briefly pauses the nodes before and after each interval.")
    private boolean profile;

    @Override
    public Integer call() {
        Summary.Options options = new Summary.Options(
                Checkout.find(),
                systems.stream().map(SystemUnderTest::of).toList(),
                scenarios.stream().map(Scenario::of).toList(),
                blocks,
                Duration.ofSeconds(warmUp),
                Duration.ofSeconds(seconds),
                profile);
        System.out.println(new Summary(options, System.err).run());
        return 0;
    }
}
