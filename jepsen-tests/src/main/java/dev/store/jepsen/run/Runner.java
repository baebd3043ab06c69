package dev.store.jepsen.run;

import dev.store.jepsen.checker.MajoritySyncChecker;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.cluster.Cluster;
import dev.store.jepsen.cluster.ClusterSpec;
import dev.store.jepsen.cluster.Distribution;
import dev.store.jepsen.cluster.HarnessException;
import dev.store.jepsen.cluster.IneffectiveFaultException;
import dev.store.jepsen.cluster.LeftoverCleanup;
import dev.store.jepsen.cluster.NamespaceNetwork;
import dev.store.jepsen.cluster.PreparedState;
import dev.store.jepsen.cluster.TlsConfig;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.nemesis.Capability;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.report.RunRecord;
import dev.store.jepsen.report.RunStatistics;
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
    private final Tampering tampering;

    /**
     * Creates a runner.
     *
     * @param out receives progress messages
     * @param namespaces whether to put nodes in network namespaces where the machine allows it
     * @param tampering the bugs to seed into the nodes
     */
    public Runner(PrintStream out, boolean namespaces, Tampering tampering) {
        this.out = out;
        this.namespaces = namespaces;
        this.tampering = tampering;
    }

    /** Removes the leftovers of killed runs, and prints what it removed. */
    public void prepare() {
        List<String> removed = LeftoverCleanup.remove();
        if (!removed.isEmpty()) {
            out.println("removed leftovers of killed runs: " + removed);
        }
    }

    /** Executes a run, and saves its history, logs, faults and settings in a directory. */
    public Outcome run(Cell cell, Path folder) {
        return run(List.of(cell), one -> folder).get(0);
    }

    /**
     * Runs several workloads on one cluster. Each has its own history, which is checked separately.
     *
     * @param cells cells that differ only in their workloads
     * @param folders the output directory of each cell
     */
    public List<Outcome> run(List<Cell> cells, Function<Cell, Path> folders) {
        Laps laps = new Laps();
        cells.forEach(cell -> out.println("run " + cell + " -> " + folders.apply(cell)));
        HistoryRecorder recorder = new HistoryRecorder();
        List<HistoryRecorder> histories =
                cells.stream().map(cell -> begun(cell, recorder)).toList();
        List<String> reasons = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        Outcome.Status status;
        try (Cluster cluster = Cluster.start(layout(cells.get(0)))) {
            if (tampering.lyingSyncs()) {
                cluster.nodes().forEach(node -> node.shim().lieAboutSyncs(true));
            }
            laps.end("start");
            status = play(new Round(cells, cluster, recorder, histories, out), laps, reasons, faults);
            cells.forEach(cell -> cluster.saveLogs(folders.apply(cell)));
        } catch (HarnessException e) {
            status = Outcome.Status.INVALID_RUN;
            reasons.add("the cluster did not start: " + e.getMessage());
        }
        laps.end("end");
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < cells.size(); i++) {
            Path folder = folders.apply(cells.get(i));
            Outcome outcome = judge(
                    cells.get(i), histories.get(i).history(), folder, status, new ArrayList<>(reasons), faults, laps);
            keep(outcome, folder);
            out.println(outcome.summary());
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private static HistoryRecorder begun(Cell cell, HistoryRecorder recorder) {
        HistoryRecorder history = recorder.child();
        HistoryRecorder.Worker about = history.worker();
        about.invoke("run", cell.toString(), Map.of("key", cell.workload().word()));
        about.ok(cell.toString(), Map.of());
        return history;
    }

    private static Outcome judge(
            Cell cell,
            History history,
            Path folder,
            Outcome.Status played,
            List<String> reasons,
            List<String> faults,
            Laps laps) {
        history.writeTo(folder);
        Outcome.Status status = played;
        List<Verdict> verdicts = played == Outcome.Status.VALID ? Judge.verdicts(history) : List.of();
        RunStatistics figures = RunStatistics.of(history);
        if (played == Outcome.Status.VALID) {
            status = weigh(cell, verdicts, figures, reasons);
        } else if (cell.faults() != FaultGroup.RESTORE) {
            // This check needs no final reads, and names the cause when a lost write has broken the cluster.
            Optional<Verdict> early = MajoritySyncChecker.check(history.calls()).filter(verdict -> !verdict.valid());
            if (early.isPresent()) {
                reasons.add(0, early.get().toString());
                status = Outcome.Status.VIOLATION;
            }
        }
        laps.end("check");
        return new Outcome(
                cell,
                Distribution.find().build(),
                status,
                reasons,
                verdicts,
                faults,
                figures,
                laps.seconds(),
                laps.millis());
    }

    private static Outcome.Status play(Round round, Laps laps, List<String> reasons, List<String> faults) {
        try {
            round.play(laps);
            return Outcome.Status.VALID;
        } catch (IneffectiveFaultException e) {
            reasons.add(String.valueOf(e.getMessage()));
            return Outcome.Status.INVALID_RUN;
        } catch (HarnessException e) {
            reasons.add("the cluster misbehaved: " + e.getMessage());
            return Outcome.Status.VIOLATION;
        } finally {
            round.close();
            faults.addAll(round.faults());
        }
    }

    private static Outcome.Status weigh(Cell cell, List<Verdict> verdicts, RunStatistics figures, List<String> reasons) {
        Outcome.Status status = worst(verdicts, reasons);
        if (status != Outcome.Status.VALID) {
            return status;
        }
        long least = (long) cell.workload().floor() * cell.seconds() / 2;
        if (figures.ok() < least) {
            reasons.add("too few operations: " + figures.ok() + " succeeded (expected: at least " + least + ")");
            return Outcome.Status.INVALID_RUN;
        }
        if (cell.faults() != FaultGroup.NONE && figures.effectiveFaults() == 0) {
            reasons.add("no fault took effect");
            return Outcome.Status.INVALID_RUN;
        }
        return Outcome.Status.VALID;
    }

    /**
     * Combines verdicts into the status of a run.
     *
     * @param reasons receives a description of each verdict that is not valid
     */
    public static Outcome.Status worst(List<Verdict> verdicts, List<String> reasons) {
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
            return Outcome.Status.VIOLATION;
        }
        return unknown ? Outcome.Status.INVALID_RUN : Outcome.Status.VALID;
    }

    private ClusterSpec layout(Cell cell) {
        Set<Capability> needs = cell.faults().capabilities();
        boolean apart = namespaces && NamespaceNetwork.unavailableReason().isEmpty();
        Size size = cell.size();
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.put("client.max-connections", Integer.toString(CONNECTIONS + size.clients()));
        if (cell.tls()) {
            all.putAll(TlsConfig.settings());
        }
        return new ClusterSpec(
                cell.nodes(),
                all,
                apart || needs.contains(Capability.NAMESPACES),
                needs.contains(Capability.DISKS),
                // The shim also records syncs, which MajoritySyncChecker needs.
                Capability.SHIMS.unavailableReason().isEmpty() || tampering.lyingSyncs(),
                needs.contains(Capability.PROXIES),
                tampering.classes(),
                size.hasState()
                        ? PreparedState.of(PreparedState.root(), cell.nodes(), size.keys(), size.stateBytes(), out)
                        : null);
    }

    private static void keep(Outcome outcome, Path folder) {
        try {
            Files.createDirectories(folder);
            Files.write(folder.resolve("faults.log"), outcome.faults());
            List<String> lines = new ArrayList<>();
            lines.add("bin/jepsen run " + outcome.cell());
            lines.add(outcome.summary());
            lines.add(Laps.words(outcome.parts()));
            outcome.verdicts().forEach(verdict -> lines.add(verdict.toString()));
            Files.write(folder.resolve("outcome.txt"), lines);
            // Written last, so that its presence marks a complete run.
            JsonFile.write(folder.resolve(RunRecord.FILE), outcome.toRecord());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + folder, e);
        }
    }
}
