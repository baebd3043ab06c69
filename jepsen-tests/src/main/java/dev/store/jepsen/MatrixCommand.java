package dev.store.jepsen;

import dev.store.harness.Distribution;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import dev.store.jepsen.series.Matrix;
import dev.store.jepsen.series.MatrixPlan;
import dev.store.jepsen.series.SavedPlans;
import dev.store.jepsen.series.Series;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code jepsen matrix} command: run many combinations of workloads and faults, and write one report. */
@Command(
        name = "matrix",
        mixinStandardHelpOptions = true,
        description = "Run many combinations of workloads and faults, and write one report.")
final class MatrixCommand implements Callable<Integer> {
    private static final Pattern ALL = Pattern.compile(".*");
    private static final Duration FOR_EVER = Duration.ofDays(365);

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private NoSkipOption noSkip = new NoSkipOption();

    @Option(
            names = "--tier",
            description = "quick, operations, full or release. Default: quick.",
            converter = TierConverter.class)
    private @Nullable Tier tier;

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "Run only the cells whose name, workload:fault, matches. Default: all.")
    private @Nullable Pattern only;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "The duration of each run. Default: set by the tier.")
    private @Nullable Integer seconds;

    @Option(
            names = "--together",
            description = "Run all workloads of a fault group on one cluster, each with its own history, until"
                    + " every fault of the group has been injected. Takes about a tenth of the time.")
    private boolean together;

    @Option(
            names = "--resume",
            paramLabel = "DIR",
            description = "Resume the matrix in this directory: execute missing runs and repeat inconclusive ones.")
    private @Nullable Path resume;

    @Option(
            names = "--renew",
            description = "With --resume, also repeat the runs that tested an earlier build of Store.")
    private boolean renew;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Start no new run after this many minutes; continue later with --resume. Default: no limit.")
    private @Nullable Integer minutes;

    @Override
    public Integer call() {
        noSkip.check();
        if (renew && resume == null) {
            throw new IllegalArgumentException("--renew (expected: only with --resume DIR)");
        }
        if (minutes != null && minutes < 1) {
            throw new IllegalArgumentException("--minutes: " + minutes + " (expected: at least 1)");
        }
        MatrixPlan plan = resume == null ? plan() : resumed(resume);
        Path directory = resume == null ? options.directory("matrix") : resume;
        if (resume == null) {
            plan.save(directory);
        }
        Runner runner = new Runner(System.out, !plan.loopback(), SeededDefects.NONE);
        runner.prepare();
        String build = Distribution.find().build();
        Series series = new Series(
                directory,
                (cells, places) -> runner.run(cells, places).stream()
                        .map(RunResult::toRecord)
                        .toList(),
                run -> !renew || run.build().equals(build),
                System.out);
        int left = new Matrix(plan.groups(), System.out)
                .run(series, minutes == null ? FOR_EVER : Duration.ofMinutes(minutes));
        int exitCode = series.finish();
        if (left == 0) {
            return exitCode;
        }
        System.out.println(left + " of " + plan.cells().size() + " runs remain; continue with --resume " + directory);
        return exitCode == 0 ? RunResult.Status.INVALID_RUN.exitCode() : exitCode;
    }

    private MatrixPlan plan() {
        Tier chosen = tier == null ? Tier.QUICK : tier;
        Pattern pattern = only == null ? ALL : only;
        int time = seconds == null ? chosen.seconds() : seconds;
        long seed = options.seed();
        List<RunSpec> cells = new ArrayList<>();
        for (int i = 0; i < chosen.seeds(); i++) {
            for (Tier.Pair pair : chosen.pairs()) {
                FaultGroup faults = pair.faults();
                if (!pattern.matcher(pair.toString()).matches()) {
                    continue;
                }
                if (!faults.unavailableReason().isEmpty() && faults != FaultGroup.ALL) {
                    System.out.println(pair + " is skipped: " + faults.unavailableReason());
                    continue;
                }
                cells.add(options.cell(pair.workload(), faults, time, seed + i));
            }
        }
        if (cells.isEmpty()) {
            throw new IllegalArgumentException(
                    "--only " + pattern + " (expected: a pattern that matches at least one cell)");
        }
        return new MatrixPlan(
                word(chosen), pattern.pattern(), time, options.nodes(), seed, !options.namespaces(), cells, together);
    }

    private MatrixPlan resumed(Path directory) {
        MatrixPlan plan = MatrixPlan.of(directory);
        SavedPlans.requireSame("--tier", tier == null ? null : word(tier), plan.tier());
        SavedPlans.requireSame("--only", only == null ? null : only.pattern(), plan.only());
        SavedPlans.requireSame("--time", seconds, plan.seconds());
        SavedPlans.requireSame("--together", together ? true : null, plan.together());
        options.requireSame(plan.nodes(), plan.seed(), plan.loopback());
        return plan;
    }

    private static String word(Tier tier) {
        return tier.name().toLowerCase(Locale.ROOT);
    }
}
