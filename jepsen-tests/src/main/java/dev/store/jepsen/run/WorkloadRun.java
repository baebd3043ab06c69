package dev.store.jepsen.run;

import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** One workload within a run, with its own watchers and history. */
final class WorkloadRun implements AutoCloseable {
    private final HistoryRecorder recorder;
    private final BackgroundWatchers watchers;
    private final Workload workload;

    WorkloadRun(RunSpec spec, Cluster cluster, HistoryRecorder recorder, Random random) {
        List<Node> nodes = cluster.nodes();
        this.recorder = recorder;
        // No watchers under a restore: events from before it do not describe the state after it.
        this.watchers = spec.faults() == FaultGroup.RESTORE
                ? BackgroundWatchers.none()
                : BackgroundWatchers.of(cluster, spec.workload().cliName() + "/", random);
        this.workload = spec.workload()
                .make(new WorkloadContext(nodes, recorder, new Random(random.nextLong()), watchers::seen));
    }

    void prepare() {
        workload.prepare();
    }

    void start() {
        workload.start();
    }

    /** The revision up to which the timeline has been recorded. */
    long seen() {
        return watchers.seen();
    }

    long count(OpType type) {
        return recorder.count(type);
    }

    /** Stops the workload's clients. The watchers keep running. */
    void stopClients() {
        workload.close();
    }

    /** Performs the final reads and records the watchers' events. */
    void finish(LongSupplier revision, Duration limit) {
        watchers.awaitRevision(revision.getAsLong(), limit);
        workload.finish();
        workload.disconnect();
        watchers.record(recorder.worker(), revision.getAsLong(), limit);
    }

    @Override
    public void close() {
        try (watchers) {
            workload.close();
        } finally {
            workload.disconnect();
        }
    }
}
