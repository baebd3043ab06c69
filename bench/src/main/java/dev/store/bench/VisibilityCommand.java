package dev.store.bench;

import dev.store.bench.propagation.PropagationBenchmark;
import dev.store.bench.propagation.PropagationDelay;
import dev.store.bench.stats.MarkdownTable;
import dev.store.harness.CliCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench visibility}: measures how soon a registration through one protocol is visible through the others. */
@Command(
        name = "visibility",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Registers and deregisters an instance at one node through each protocol, and polls another node"
                + " through all protocols until the change is visible.")
final class VisibilityCommand implements Callable<Integer> {
    @Option(
            names = "--times",
            description = "Number of times that an instance is registered and deregistered for each pair of protocols.")
    private int times = 50;

    @Override
    public Integer call() {
        try (CliCluster cluster = CliCluster.start(Checkout.find(), false);
                PropagationBenchmark interfaces = new PropagationBenchmark(
                        cluster.endpoints().get(0), cluster.endpoints().get(1))) {
            // The first pass is the warm-up.
            interfaces.measure(times);
            System.out.print(MarkdownTable.of(rows(interfaces.measure(times))));
        }
        return 0;
    }

    private static List<List<String>> rows(Map<String, Map<String, PropagationDelay>> delays) {
        List<List<String>> rows = new ArrayList<>();
        delays.forEach((writer, seen) -> {
            if (rows.isEmpty()) {
                List<String> head = new ArrayList<>(List.of("registered through; p50, max ms"));
                head.addAll(seen.keySet());
                rows.add(head);
            }
            List<String> row = new ArrayList<>(List.of(writer));
            seen.values()
                    .forEach(delay ->
                            row.add(String.format(Locale.ROOT, "%.0f, %.0f", delay.median(), delay.longest())));
            rows.add(row);
        });
        return rows;
    }
}
