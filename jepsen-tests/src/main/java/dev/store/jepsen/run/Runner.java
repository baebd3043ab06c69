package dev.store.jepsen.run;

import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Distribution;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.LeftoverCleanup;
import dev.store.harness.NamespaceNetwork;
import dev.store.harness.PreparedState;
import dev.store.harness.TlsConfig;
import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.checker.MajoritySyncChecker;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.nemesis.Capability;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.report.RunRecord;
import dev.store.jepsen.report.RunStatistics;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Executes runs one at a time: starts a cluster, runs workloads and faults, checks the histories and saves the results.
 */
public final class Runner {
    /** Settings that make snapshots and log purges happen constantly. */
    private static final Map<String, String> SETTINGS = Map.of(
            "snapshot.log-bytes", "1MiB",
            "snapshot.interval", "3s",
            "snapshot.keep-log-entries", "100",
            "history.keep-time", "0s");
    /** A low connection limit, which the {@code crowd} fault can reach. */
    private static final int CONNECTIONS = 128;

    private final PrintStream out;
    private final boolean namespaces;
    private final SeededDefects defects;

    /**
     * Creates a runner.
     *
     * @param out receives progress messages
     * @param namespaces whether to put nodes in network namespaces where the machine allows it
     * @param defects the bugs to seed into the nodes
     */
    public Runner(PrintStream out, boolean namespaces, SeededDefects defects) {
        this.out = out;
        this.namespaces = namespaces;
        this.defects = defects;
    }

    /** Removes the leftovers of killed runs, and prints what it removed. */
    public void prepare() {
        List<String> removed = LeftoverCleanup.remove();
        if (!removed.isEmpty()) {
            out.println("removed leftovers of killed runs: " + removed);
        }
    }

    /** Executes a run, and saves its history, logs, faults and settings in a directory. */
    public RunResult run(RunSpec spec, Path directory) {
        return run(List.of(spec), one -> directory).get(0);
    }

    /**
     * Runs several workloads on one cluster. Each has its own history, which is checked separately.
     *
     * @param cells cells that differ only in their workloads
     * @param directories the output directory of each cell
     */
    public List<RunResult> run(List<RunSpec> cells, Function<RunSpec, Path> directories) {
        PhaseTimer phaseTimer = new PhaseTimer();
        cells.forEach(spec -> out.println("run " + spec + " -> " + directories.apply(spec)));
        HistoryRecorder recorder = new HistoryRecorder();
        List<HistoryRecorder> histories =
                cells.stream().map(spec -> startHistory(spec, recorder)).toList();
        List<String> reasons = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        RunResult.Status status;
        try (Cluster cluster = Cluster.start(layout(cells.get(0)))) {
            if (defects.lyingSyncs()) {
                cluster.nodes().forEach(node -> node.shim().lieAboutSyncs(true));
            }
            phaseTimer.end("start");
            status = execute(new ClusterRun(cells, cluster, recorder, histories, out), phaseTimer, reasons, faults);
            cells.forEach(spec -> cluster.saveLogs(directories.apply(spec)));
        } catch (HarnessException e) {
            status = RunResult.Status.INVALID_RUN;
            reasons.add("the cluster did not start: " + e.getMessage());
        }
        phaseTimer.end("end");
        List<RunResult> outcomes = new ArrayList<>();
        for (int i = 0; i < cells.size(); i++) {
            Path directory = directories.apply(cells.get(i));
            RunResult outcome = judge(
                    cells.get(i),
                    histories.get(i).history(),
                    directory,
                    status,
                    new ArrayList<>(reasons),
                    faults,
                    phaseTimer);
            save(outcome, directory);
            out.println(outcome.summary());
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private static HistoryRecorder startHistory(RunSpec spec, HistoryRecorder recorder) {
        HistoryRecorder history = recorder.child();
        HistoryRecorder.Worker about = history.worker();
        about.invoke("run", spec.toString(), Map.of("key", spec.workload().cliName()));
        about.ok(spec.toString(), Map.of());
        return history;
    }

    private static RunResult judge(
            RunSpec spec,
            History history,
            Path directory,
            RunResult.Status played,
            List<String> reasons,
            List<String> faults,
            PhaseTimer phaseTimer) {
        history.writeTo(directory);
        RunResult.Status status = played;
        List<Verdict> verdicts = played == RunResult.Status.VALID ? HistoryChecks.verdicts(history) : List.of();
        RunStatistics metrics = RunStatistics.of(history);
        if (played == RunResult.Status.VALID) {
            status = statusOf(spec, verdicts, metrics, reasons);
        } else if (spec.faults() != FaultGroup.RESTORE) {
            // These checks need no final reads, and name the cause when an outage or a lost write has ended the run.
            List<String> early = Stream.of(
                            MajoritySyncChecker.check(history.calls()), LivenessChecker.check(history.calls()))
                    .flatMap(Optional::stream)
                    .filter(verdict -> !verdict.valid())
                    .map(Verdict::toString)
                    .toList();
            if (!early.isEmpty()) {
                reasons.addAll(0, early);
                status = RunResult.Status.VIOLATION;
            }
        }
        phaseTimer.end("check");
        return new RunResult(
                spec,
                Distribution.find().build(),
                status,
                reasons,
                verdicts,
                faults,
                metrics,
                phaseTimer.seconds(),
                phaseTimer.millis());
    }

    private static RunResult.Status execute(
            ClusterRun clusterRun, PhaseTimer phaseTimer, List<String> reasons, List<String> faults) {
        try {
            clusterRun.execute(phaseTimer);
            return RunResult.Status.VALID;
        } catch (IneffectiveFaultException e) {
            reasons.add(String.valueOf(e.getMessage()));
            return RunResult.Status.INVALID_RUN;
        } catch (HarnessException e) {
            reasons.add("the cluster misbehaved: " + e.getMessage());
            return RunResult.Status.VIOLATION;
        } catch (StatusRuntimeException e) {
            reasons.add("a request of the test harness failed: " + e.getMessage());
            return RunResult.Status.INVALID_RUN;
        } finally {
            clusterRun.close();
            faults.addAll(clusterRun.faults());
        }
    }

    private static RunResult.Status statusOf(
            RunSpec spec, List<Verdict> verdicts, RunStatistics metrics, List<String> reasons) {
        RunResult.Status status = worst(verdicts, reasons);
        if (status != RunResult.Status.VALID) {
            return status;
        }
        long least = (long) spec.workload().baseRate() * spec.seconds() / 2;
        if (metrics.ok() < least) {
            reasons.add("too few operations: " + metrics.ok() + " succeeded (expected: at least " + least + ")");
            return RunResult.Status.INVALID_RUN;
        }
        if (spec.faults() != FaultGroup.NONE && metrics.effectiveFaults() == 0) {
            reasons.add("no fault took effect");
            return RunResult.Status.INVALID_RUN;
        }
        return RunResult.Status.VALID;
    }

    /**
     * Combines verdicts into the status of a run.
     *
     * @param reasons receives a description of each verdict that is not valid
     */
    public static RunResult.Status worst(List<Verdict> verdicts, List<String> reasons) {
        boolean broken = false;
        boolean unknown = false;
        for (Verdict verdict : verdicts) {
            if (!verdict.valid()) {
                reasons.add(verdict.toString());
                broken |= verdict.status() == Verdict.Status.INVALID;
                unknown |= verdict.status() == Verdict.Status.UNKNOWN;
            }
        }
        if (broken) {
            return RunResult.Status.VIOLATION;
        }
        return unknown ? RunResult.Status.INVALID_RUN : RunResult.Status.VALID;
    }

    private ClusterSpec layout(RunSpec spec) {
        Set<Capability> needs = spec.faults().capabilities();
        boolean apart = namespaces && NamespaceNetwork.unavailableReason().isEmpty();
        BackgroundLoad size = spec.size();
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.put("client.max-connections", Integer.toString(CONNECTIONS + size.clients()));
        if (spec.tls()) {
            all.putAll(TlsConfig.settings());
        }
        return new ClusterSpec(
                spec.nodes(),
                all,
                apart || needs.contains(Capability.NAMESPACES),
                needs.contains(Capability.DISKS),
                // The shim also records syncs, which MajoritySyncChecker needs.
                Capability.SHIMS.unavailableReason().isEmpty() || defects.lyingSyncs(),
                needs.contains(Capability.PROXIES),
                defects.classes(),
                size.hasState()
                        ? PreparedState.of(PreparedState.root(), spec.nodes(), size.keys(), size.stateBytes(), out)
                        : null);
    }

    private static void save(RunResult outcome, Path directory) {
        try {
            Files.createDirectories(directory);
            Files.write(directory.resolve("faults.log"), outcome.faults());
            List<String> lines = new ArrayList<>();
            lines.add("bin/jepsen run " + outcome.spec());
            lines.add(outcome.summary());
            lines.add(PhaseTimer.format(outcome.phaseMillis()));
            outcome.verdicts().forEach(verdict -> lines.add(verdict.toString()));
            Files.write(directory.resolve("outcome.txt"), lines);
            // Written last, so that its presence marks a complete run.
            JsonFile.write(directory.resolve(RunRecord.FILE), outcome.toRecord());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + directory, e);
        }
    }
}
