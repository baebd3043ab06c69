package dev.store.bench.compare;

import dev.store.bench.stats.Machine;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs each {@link Scenario} on each system, one cluster at a time, and makes one table of the results. */
public final class Summary {
    private static final int DRIVER_WARM_UP_PUTS = 3_000;

    private final Options options;
    private final PrintStream progress;

    /**
     * The configuration of a summary run.
     *
     * @param home the checkout whose server is measured
     * @param peers the systems; factors are relative to the first
     * @param warmUp the load before the first measurement of the load scenario
     * @param interval the length of a measurement
     * @param profile whether to print a profile by thread group after each measurement
     */
    public record Options(
            Path home,
            List<SystemUnderTest> peers,
            List<Scenario> scenarios,
            int blocks,
            Duration warmUp,
            Duration interval,
            boolean profile) {
        public Options {
            peers = List.copyOf(peers);
            scenarios = List.copyOf(scenarios);
            if (peers.isEmpty() || peers.stream().distinct().count() < peers.size()) {
                throw new IllegalArgumentException("systems: " + peers + " (expected: at least one, each once)");
            }
            if (blocks < 1 || interval.toSeconds() < 1 || warmUp.isNegative()) {
                throw new IllegalArgumentException("--blocks and --seconds must be at least 1, --warmup at least 0");
            }
        }
    }

    public Summary(Options options, PrintStream progress) {
        this.options = options;
        this.progress = progress;
    }

    /** Measures everything, and returns the table and the facts about the machine as Markdown. */
    public String run() {
        warmUpDriver();
        SummaryTable table = new SummaryTable(options.peers());
        IdleWaiter idleWaiter = new IdleWaiter(progress);
        for (int block = 1; block <= options.blocks(); block++) {
            for (Scenario scenario : options.scenarios()) {
                for (SystemUnderTest system : BlockOrder.of(options.peers(), block)) {
                    idleWaiter.await();
                    try (Trial trial = new Trial(options, system, scenario.keys(), progress)) {
                        scenario.run(trial);
                        trial.results().forEach((row, value) -> table.add(row, system, value));
                    }
                }
            }
        }
        return table.markdown() + "\n" + Versions.of(options.home(), options.peers()) + "\n" + Machine.facts();
    }

    /** Warms up this JVM. Otherwise its cold code would slow down the first system's measurements. */
    private void warmUpDriver() {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        int keys = options.scenarios().stream().mapToInt(Scenario::keys).min().orElse(1);
        try (Trial trial = new Trial(options, options.peers().get(0), keys, discarded)) {
            trial.sequentialPuts(DRIVER_WARM_UP_PUTS, Duration.ZERO);
            trial.load("put@64/9", Duration.ZERO);
        }
    }
}
