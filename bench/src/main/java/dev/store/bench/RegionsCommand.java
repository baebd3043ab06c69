package dev.store.bench;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.propagation.PropagationDelay;
import dev.store.bench.propagation.RegionsBenchmark;
import dev.store.bench.stats.Machine;
import dev.store.bench.stats.MarkdownTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench regions}: measures the delays and costs of a link between two regions. */
@Command(
        name = "regions",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Links two clusters through a delaying proxy, and measures changes, the first copy, the link's traffic,"
                        + " local writes and failover. The exit code is 1 if a target is missed.")
final class RegionsCommand implements Callable<Integer> {
    private static final int WRITE_ROUNDS = 6;
    private static final int FAILOVERS = 15;

    @Option(names = "--nodes", description = "Number of nodes in each cluster.")
    private int nodes = 1;

    @Option(names = "--round-trip", description = "Round-trip time of the link, in milliseconds.")
    private int roundTripMillis = 100;

    @Option(names = "--instances", description = "Number of instances in the first copy.")
    private int instances = 20_000;

    @Option(names = "--entries", description = "Number of configuration entries in the first copy.")
    private int entries = 5_000;

    @Option(names = "--changes", description = "Number of changes of each kind, cold and warm.")
    private int changes = 200;

    @Option(
            names = "--seconds",
            description = "Length of a measurement interval of local writes; twice that for traffic.")
    private int seconds = 10;

    private final List<List<String>> rows =
            new ArrayList<>(List.of(List.of("delay", "samples", "p50 ms", "p99 ms", "max ms")));
    private final List<String> missed = new ArrayList<>();

    @Override
    public Integer call() {
        if (nodes < 1 || roundTripMillis < 1 || instances < 1 || entries < 1 || changes < 1 || seconds < 1) {
            throw new IllegalArgumentException("all numbers must be at least 1");
        }
        Path home = Checkout.find();
        LocalCluster.prepare(home);
        System.out.println(Machine.facts());
        try (LocalCluster source = LocalCluster.startInRegion(home, nodes, RegionsBenchmark.SOURCE);
                LocalCluster target = LocalCluster.startInRegion(home, nodes, "eu");
                RegionsBenchmark regions = new RegionsBenchmark(
                        source.endpoints(),
                        target.endpoints(),
                        Duration.ofMillis(roundTripMillis),
                        instances,
                        entries)) {
            measure(regions);
        } finally {
            System.out.print(MarkdownTable.of(rows));
        }
        System.out.println("load average at the end: " + Machine.facts().get("load_average"));
        missed.forEach(target -> System.out.println("missed: " + target));
        return missed.isEmpty() ? 0 : 1;
    }

    private void measure(RegionsBenchmark regions) {
        Duration interval = Duration.ofSeconds(seconds);
        measureChanges(regions, "cold");
        regions.localWrites(WRITE_ROUNDS, interval).forEach(this::add);

        RegionsBenchmark.Traffic idle = regions.traffic(interval.multipliedBy(2));
        Duration copy = regions.firstCopy();
        System.out.printf(
                Locale.ROOT,
                "first copy of %d instances and %d entries: %.1f s%n",
                instances,
                entries,
                copy.toMillis() / 1e3);
        expect(copy.toSeconds() < 60, "the first copy within a minute");
        RegionsBenchmark.Traffic busy = regions.traffic(interval.multipliedBy(2));
        for (RegionsBenchmark.Traffic traffic : List.of(idle, busy)) {
            System.out.printf(
                    Locale.ROOT,
                    "link with %.0f heartbeats/s: %.0f bytes/s%n",
                    traffic.heartbeatsPerSecond(),
                    traffic.bytesPerSecond());
        }
        expect(busy.bytesPerSecond() < 2 * idle.bytesPerSecond(), "less than twice the idle traffic during heartbeats");

        measureChanges(regions, "warm");
        expect(add("failover", regions.failovers(FAILOVERS)).longest() < 2_000, "every failover within 2 s");
    }

    private void measureChanges(RegionsBenchmark regions, String phase) {
        PropagationDelay configuration = add("configuration change, " + phase, regions.configurationChanges(changes));
        PropagationDelay instance = add("instance change, " + phase, regions.instanceChanges(changes));
        expect(Math.max(configuration.p99(), instance.p99()) < 1_000, "a p99 below 1 s for changes, " + phase);
    }

    private PropagationDelay add(String name, PropagationDelay delay) {
        List<String> row =
                new ArrayList<>(List.of(name, Integer.toString(delay.millis().size())));
        List.of(delay.median(), delay.p99(), delay.longest())
                .forEach(millis -> row.add(String.format(Locale.ROOT, "%.1f", millis)));
        rows.add(row);
        return delay;
    }

    private void expect(boolean met, String target) {
        if (!met) {
            missed.add(target);
        }
    }
}
