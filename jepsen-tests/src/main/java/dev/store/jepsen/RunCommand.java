package dev.store.jepsen;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.report.HtmlReport;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import dev.store.jepsen.run.WorkloadKind;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code jepsen run} command: start a cluster, run a workload while injecting faults, and check the history. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = "Start a cluster, run a workload while injecting faults, and check the history.")
final class RunCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Option(
            names = "--workload",
            required = true,
            paramLabel = "NAME",
            split = ",",
            description = "The workload: register, set, … Several workloads, separated by commas, share the cluster.")
    private List<String> workloads = List.of();

    @Option(names = "--fault", required = true, paramLabel = "NAME", description = "The fault group: kill, pause, …")
    private String fault = "";

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "The duration of the run. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Override
    public Integer call() {
        FaultGroup faults = FaultGroup.of(fault);
        long seed = options.seed();
        List<RunSpec> cells = workloads.stream()
                .map(WorkloadKind::of)
                .distinct()
                .map(workload -> options.cell(workload, faults, seconds, seed))
                .toList();
        cells.forEach(cell -> RunOptions.requirePossible(cell.workload(), faults));
        Runner runner = new Runner(System.out, options.namespaces(), SeededDefects.NONE);
        runner.prepare();
        Path directory = options.directory(cells.get(0).name());
        // A single workload writes to the directory itself. Several workloads each get a subdirectory.
        List<RunResult> outcomes =
                runner.run(cells, cell -> cells.size() == 1 ? directory : directory.resolve(cell.name()));
        System.out.println(HtmlReport.write(
                outcomes.stream()
                        .map(outcome -> HtmlReport.Section.of(
                                outcome.toRecord(),
                                cells.size() == 1
                                        ? directory
                                        : directory.resolve(outcome.spec().name())))
                        .toList(),
                directory));
        return RunResult.Status.of(outcomes.stream().map(RunResult::status).toList())
                .exitCode();
    }
}
