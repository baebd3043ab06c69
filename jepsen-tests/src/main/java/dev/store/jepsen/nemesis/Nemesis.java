package dev.store.jepsen.nemesis;

import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The Jepsen nemesis: injects faults into a cluster and heals them, with random choices from a seed.
 *
 * <p>Each fault must supply evidence that it took effect. Faults are recorded in the history as operations of a
 * separate process. Not thread-safe.
 */
public final class Nemesis {
    private final FaultContext context;
    private final HistoryRecorder.Worker worker;
    private final List<String> log = new ArrayList<>();
    private final Duration recoveryTimeout;
    private boolean mayStop;

    public Nemesis(Cluster cluster, HistoryRecorder recorder, Random random) {
        this(cluster, recorder, random, FaultContext.RECOVERY_TIMEOUT);
    }

    /** Creates a nemesis that waits this long for the cluster to be ready after a fault. */
    public Nemesis(Cluster cluster, HistoryRecorder recorder, Random random, Duration recoveryTimeout) {
        this.recoveryTimeout = recoveryTimeout;
        this.context = new FaultContext(cluster, random, new FaultTimes(recorder::nanos));
        this.worker = recorder.worker();
    }

    /** The fault log: one line for each fault so far. */
    public List<String> log() {
        return List.copyOf(log);
    }

    /**
     * Restarts the nodes that have shut themselves down, for example after detecting corruption late, and waits until
     * the cluster is healthy.
     *
     * @throws HarnessException if a node exited although no fault explains it, or the cluster does not recover
     */
    public void restartExitedNodes() {
        for (Node node : context.cluster().nodes()) {
            if (node.isRunning() || node.name().equals(MembershipFaults.EXTRA_NODE)) {
                continue;
            }
            if (!mayStop) {
                throw new HarnessException(
                        node + " exited unexpectedly; the last lines of its log:\n" + node.logTail(30));
            }
            log.add(node.name() + " had shut itself down: " + CorruptionFaults.restart(context.cluster(), node));
        }
        context.cluster().awaitReady(recoveryTimeout);
    }

    /** Injects one fault and waits until the cluster has recovered. */
    public void inject(Fault fault) {
        worker.invoke(
                "nemesis-" + fault.cliName(),
                null,
                Map.of(LivenessChecker.HEALTHY_MAJORITY, fault.leavesHealthyMajority()));
        long start = System.nanoTime();
        context.times().clear();
        try {
            restartExitedNodes();
            mayStop |= fault.mayStopNodes();
            String evidence = fault.injector().inject(context);
            context.cluster().awaitReady(recoveryTimeout);
            Map<String, Object> facts = new HashMap<>(context.times().fields());
            facts.put("proof", evidence);
            worker.ok(null, facts);
            log.add(fault.cliName() + ": " + evidence + "; cluster recovered after "
                    + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms");
        } catch (HarnessException e) {
            worker.info(String.valueOf(e.getMessage()), Map.of());
            throw e;
        }
    }
}
