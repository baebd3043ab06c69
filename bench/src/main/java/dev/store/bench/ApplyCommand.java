package dev.store.bench;

import dev.store.bench.apply.ApplyJobs;
import dev.store.bench.apply.ApplyJobs.Timing;
import dev.store.bench.compare.IdleWaiter;
import dev.store.bench.compare.MedianRange;
import dev.store.bench.stats.MarkdownTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench apply}: compares large writes of configuration with those of another build. */
@Command(
        name = "apply",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Times `store config apply` of many entries, without and with placeholders, and the publication of"
                        + " the entry that they all use. This build and another one each run three nodes, and take turns.")
final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "BASE", description = "An installation or a built checkout. Factors are relative to it.")
    private Path base = Path.of("");

    @Option(names = "--entries", description = "Number of YAML entries, of 1 KiB each.")
    private int entries = 5_000;

    @Option(names = "--rounds", description = "Number of rounds. The first is cold, and the others are warm.")
    private int rounds = 4;

    @Option(
            names = "--group",
            description = "Group of the entries. In `spring`, Store also checks that Spring can load them.")
    private String group = "apps";

    @Option(names = "--no-wait", description = "Do not wait for an idle machine before each turn.")
    private boolean noWait;

    @Override
    public Integer call() {
        System.out.print(run());
        return 0;
    }

    /** Returns the table of results. */
    String run() {
        if (entries < 1 || rounds < 2) {
            throw new IllegalArgumentException("--entries must be at least 1, and --rounds at least 2");
        }
        if (!Files.isExecutable(base.resolve("bin/store"))) {
            throw new IllegalArgumentException(
                    "no bin/store in " + base + " (expected: an installation or a built checkout)");
        }
        Map<String, List<Timing>> before = new LinkedHashMap<>();
        Map<String, List<Timing>> after = new LinkedHashMap<>();
        try (ApplyJobs other = new ApplyJobs(base.toAbsolutePath(), group, entries);
                ApplyJobs own = new ApplyJobs(Checkout.find().resolve("store-dist/target/store"), group, entries)) {
            for (int round = 0; round < rounds; round++) {
                for (boolean isBase : List.of(round % 2 == 0, round % 2 != 0)) {
                    if (!noWait) {
                        new IdleWaiter(System.err).await();
                    }
                    String phase = round == 0 ? ", cold" : ", warm";
                    Map<String, List<Timing>> results = isBase ? before : after;
                    (isBase ? other : own)
                            .round(
                                    round,
                                    (job, timing) -> results.computeIfAbsent(job + phase, _ -> new ArrayList<>())
                                            .add(timing));
                }
            }
        }
        return table(before, after);
    }

    private static String table(Map<String, List<Timing>> before, Map<String, List<Timing>> after) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("job", "base ms", "ms", "times as fast", "nodes' CPU: base ms", "ms", "factor"));
        before.forEach((job, timings) -> {
            List<String> row = new ArrayList<>(List.of(job));
            for (ToDoubleFunction<Timing> metric :
                    List.<ToDoubleFunction<Timing>>of(Timing::millis, Timing::cpuMillis)) {
                double old = median(timings, metric);
                double now = median(after.getOrDefault(job, List.of()), metric);
                row.addAll(List.of(
                        MedianRange.shorten(old),
                        MedianRange.shorten(now),
                        now > 0 ? MedianRange.shorten(old / now) : "-"));
            }
            rows.add(row);
        });
        return MarkdownTable.of(rows);
    }

    private static double median(List<Timing> timings, ToDoubleFunction<Timing> metric) {
        return MedianRange.of(timings.stream().map(metric::applyAsDouble).toList())
                .median();
    }
}
