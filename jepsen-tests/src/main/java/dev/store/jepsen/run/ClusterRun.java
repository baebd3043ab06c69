package dev.store.jepsen.run;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.MemberHashes;
import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.nemesis.Fault;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.nemesis.Nemesis;
import dev.store.jepsen.workload.IdleClients;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Runs the workloads and the nemesis on a started cluster, up to and including the final reads. Not thread-safe. */
final class ClusterRun implements AutoCloseable {
    /** The time before the first fault, so that there is data to lose. */
    private static final Duration BEFORE = Duration.ofSeconds(1);
    /**
     * The time after the last fault. It equals the request timeout, so most clients send a request to the recovered
     * cluster.
     */
    private static final Duration AFTER = Duration.ofSeconds(2);

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    private final RunSpec spec;
    private final Cluster cluster;
    private final HistoryRecorder recorder;
    private final Random random;
    private final List<WorkloadRun> lanes = new ArrayList<>();
    private final IdleClients idleClients;
    private final Nemesis nemesis;
    private final Compactor compactor;
    private final WriteProbes probes;
    private final ProgressPrinter progress;

    /**
     * Creates a round.
     *
     * @param cells cells that differ only in their workloads
     * @param recorder records events that belong in every cell's history, such as faults
     * @param histories the recorder of each cell
     */
    ClusterRun(
            List<RunSpec> cells,
            Cluster cluster,
            HistoryRecorder recorder,
            List<HistoryRecorder> histories,
            PrintStream out) {
        this.spec = cells.get(0);
        this.cluster = cluster;
        this.recorder = recorder;
        this.random = new Random(spec.seed());
        List<Node> nodes = cluster.nodes();
        for (int i = 0; i < cells.size(); i++) {
            lanes.add(new WorkloadRun(cells.get(i), cluster, histories.get(i), random));
        }
        this.idleClients = new IdleClients(nodes, spec.size().clients());
        this.nemesis = new Nemesis(cluster, recorder, new Random(random.nextLong()));
        // Never compact beyond the revision up to which all timelines have been recorded.
        this.compactor = new Compactor(nodes, recorder, new Random(random.nextLong()), this::seen);
        this.probes = new WriteProbes(nodes, recorder);
        this.progress = new ProgressPrinter(
                type -> lanes.stream()
                        .mapToLong(workloadRun -> workloadRun.count(type))
                        .sum(),
                out);
    }

    /** The fault log. */
    List<String> faults() {
        return nemesis.log();
    }

    void execute(PhaseTimer phaseTimer) {
        lanes.forEach(WorkloadRun::prepare);
        lanes.forEach(WorkloadRun::start);
        idleClients.start(random);
        compactor.start();
        probes.start();
        progress.start();
        Await.sleep(BEFORE);
        injectFaults();
        Await.sleep(AFTER);
        phaseTimer.end("traffic");
        compactor.close();
        lanes.forEach(WorkloadRun::stopClients);
        // Stopping clients wait for their leases to expire, and the probes show whether those expiries are late.
        probes.close();
        nemesis.restartExitedNodes();
        phaseTimer.end("mend");
        lanes.forEach(workloadRun -> workloadRun.finish(this::revision, RECOVERY_TIMEOUT));
        idleClients.finish(RECOVERY_TIMEOUT);
        HistoryRecorder.Worker worker = recorder.worker();
        worker.invoke("compare-members", null, Map.of());
        try {
            worker.ok(MemberHashes.requireEqual(cluster, RECOVERY_TIMEOUT), Map.of());
        } catch (HarnessException e) {
            worker.fail(String.valueOf(e.getMessage()), Map.of());
        }
        phaseTimer.end("last reads");
    }

    private long seen() {
        return lanes.stream().mapToLong(WorkloadRun::seen).min().orElse(0);
    }

    private long revision() {
        return cluster.awaitLeader(RECOVERY_TIMEOUT)
                .client()
                .status()
                .getHeader()
                .getRevision();
    }

    /**
     * Injects the group's faults in an order shuffled by the seed, each once before any is repeated. If several
     * workloads share the cluster, the run continues past its duration until every fault has been injected.
     */
    private void injectFaults() {
        long end = System.nanoTime() + Duration.ofSeconds(spec.seconds()).toNanos();
        List<Fault> turn = new ArrayList<>();
        int owed = lanes.size() > 1 && spec.faults() != FaultGroup.ALL
                ? spec.faults().faults().size()
                : 0;
        for (int injected = 0; injected < owed || System.nanoTime() < end; injected++) {
            if (spec.faults().faults().isEmpty()) {
                Await.sleep(Duration.ofNanos(end - System.nanoTime()));
                return;
            }
            if (turn.isEmpty()) {
                turn.addAll(spec.faults().faults());
                Collections.shuffle(turn, random);
            }
            Fault fault = turn.remove(turn.size() - 1);
            progress.during(fault.cliName());
            nemesis.inject(fault);
            progress.during("");
            // Pause between faults, but not past the end of the run, where the AFTER pause follows.
            long pause = Duration.ofMillis(500 + random.nextInt(1_500)).toNanos();
            Await.sleep(Duration.ofNanos(Math.min(pause, Math.max(0, end - System.nanoTime()))));
        }
    }

    @Override
    public void close() {
        progress.close();
        probes.close();
        compactor.close();
        for (WorkloadRun workloadRun : lanes) {
            try {
                workloadRun.close();
            } catch (HarnessException e) {
                // play has already thrown this exception, or a more informative one.
            }
        }
        idleClients.close();
    }
}
