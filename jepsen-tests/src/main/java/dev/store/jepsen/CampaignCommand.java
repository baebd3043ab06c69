package dev.store.jepsen;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import dev.store.jepsen.run.WorkloadKind;
import dev.store.jepsen.series.Campaign;
import dev.store.jepsen.series.CampaignPlan;
import dev.store.jepsen.series.SavedPlans;
import dev.store.jepsen.series.Series;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code jepsen campaign} command: repeat one workload and fault on fresh clusters until enough faults have taken
 * effect.
 */
@Command(
        name = "campaign",
        mixinStandardHelpOptions = true,
        description = "Repeat one workload and fault on fresh clusters until enough faults have taken effect.")
final class CampaignCommand implements Callable<Integer> {
    private static final int DEFAULT_SECONDS = 60;

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--workload", paramLabel = "NAME", description = "The workload: register, set, …")
    private @Nullable String workload;

    @Option(names = "--fault", paramLabel = "NAME", description = "The fault group: kill-leader, power-all, …")
    private @Nullable String fault;

    @Option(names = "--bites", paramLabel = "N", description = "The number of faults that must take effect.")
    private @Nullable Integer bites;

    @Option(names = "--time", paramLabel = "SECONDS", description = "The duration of each round. Default: 60.")
    private @Nullable Integer seconds;

    @Option(
            names = "--resume",
            paramLabel = "DIR",
            description = "Resume the campaign in this directory, and repeat its inconclusive rounds.")
    private @Nullable Path resume;

    @Override
    public Integer call() {
        CampaignPlan plan = resume == null ? plan() : resumed(resume);
        Path directory = resume == null
                ? options.directory("campaign-" + plan.workload().cliName() + "-"
                        + plan.faults().cliName())
                : resume;
        if (resume == null) {
            plan.save(directory);
        }
        Runner runner = new Runner(System.out, !plan.loopback(), SeededDefects.NONE);
        runner.prepare();
        Campaign campaign = new Campaign(plan);
        Series series = new Series(
                directory,
                (cells, places) -> runner.run(cells, places).stream()
                        .map(RunResult::toRecord)
                        .toList(),
                run -> true,
                System.out);
        boolean enough = campaign.run(series);
        int exitCode = series.finish();
        System.out.println(campaign.effectiveFaults() + " faults took effect (target: " + plan.bites() + ")");
        return exitCode == 0 && !enough ? RunResult.Status.INVALID_RUN.exitCode() : exitCode;
    }

    private CampaignPlan plan() {
        if (workload == null || fault == null || bites == null) {
            throw new IllegalArgumentException(
                    "--workload, --fault or --bites is missing (expected: all three, or --resume)");
        }
        FaultGroup faults = FaultGroup.of(fault);
        if (bites < 1 || faults == FaultGroup.NONE) {
            throw new IllegalArgumentException(
                    "--bites: " + bites + " of " + fault + " (expected: at least 1, with a fault other than none)");
        }
        RunOptions.requirePossible(WorkloadKind.of(workload), faults);
        int time = seconds == null ? DEFAULT_SECONDS : seconds;
        RunSpec first = options.cell(WorkloadKind.of(workload), faults, time, options.seed());
        return new CampaignPlan(
                first.workload(),
                faults,
                bites,
                time,
                first.nodes(),
                first.seed(),
                !options.namespaces(),
                first.size(),
                first.tls());
    }

    private CampaignPlan resumed(Path directory) {
        CampaignPlan plan = CampaignPlan.of(directory);
        SavedPlans.requireSame("--workload", workload, plan.workload().cliName());
        SavedPlans.requireSame("--fault", fault, plan.faults().cliName());
        SavedPlans.requireSame("--bites", bites, plan.bites());
        SavedPlans.requireSame("--time", seconds, plan.seconds());
        options.requireSame(plan.nodes(), plan.seed(), plan.loopback());
        return plan;
    }
}
