package dev.store.bench;

import dev.store.bench.propagation.PropagationDelay;
import dev.store.bench.propagation.RotationBenchmark;
import dev.store.bench.stats.MarkdownTable;
import dev.store.harness.CliCluster;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench rotation}: measures how soon a rotated secret reaches the subscribers that use it through placeholders. */
@Command(
        name = "rotation",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Rotates a secret that many entries use, and waits until all their resolving subscribers have the"
                + " new value. There is no warm-up, because a rotation is rare.")
final class RotationCommand implements Callable<Integer> {
    @Option(names = "--entries", description = "Number of entries that use the secret.")
    private int entries = 1_000;

    @Option(names = "--subscribers", description = "Number of subscribers that get each entry.")
    private int subscribers = 3;

    @Option(names = "--connections", description = "Number of clients, which share the subscribers and the nodes.")
    private int connections = 30;

    @Option(names = "--times", description = "Number of rotations for each kind of subscription.")
    private int times = 10;

    @Override
    public Integer call() throws InterruptedException {
        if (entries < 1 || subscribers < 1 || connections < 1 || times < 1) {
            throw new IllegalArgumentException("all numbers must be at least 1");
        }
        try (CliCluster cluster = CliCluster.start(Checkout.find(), false);
                RotationBenchmark rotation = new RotationBenchmark(cluster.endpoints(), connections, entries)) {
            System.out.print(MarkdownTable.of(List.of(
                    List.of("subscribers", "until the last delivery: p50 ms", "max ms"),
                    row(subscribers + " for each entry", rotation.withSubscribersPerEntry(subscribers, times)),
                    row(subscribers + " for the whole group", rotation.withGroupSubscribers(subscribers, times)))));
        }
        return 0;
    }

    private static List<String> row(String name, PropagationDelay delay) {
        return List.of(
                name,
                String.format(Locale.ROOT, "%.0f", delay.median()),
                String.format(Locale.ROOT, "%.0f", delay.longest()));
    }
}
