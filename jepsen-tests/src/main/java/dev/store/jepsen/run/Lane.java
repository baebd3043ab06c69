package dev.store.jepsen.run;

import dev.store.jepsen.cluster.Cluster;
import dev.store.jepsen.cluster.Node;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Recorder;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** One workload of a round, with who watches beside it and a history of its own. */
final class Lane implements AutoCloseable {
    private final Recorder recorder;
    private final Watchers watchers;
    private final Workload workload;

    Lane(Cell cell, Cluster cluster, Recorder recorder, Random random) {
        List<Node> nodes = cluster.nodes();
        this.recorder = recorder;
        // What they saw before a restore is no timeline of what is there after it.
        this.watchers = cell.faults() == FaultGroup.RESTORE
                ? Watchers.none()
                : Watchers.of(cluster, cell.workload().word() + "/", random);
        this.workload =
                cell.workload().make(new Traffic(nodes, recorder, new Random(random.nextLong()), watchers::seen));
    }

    void prepare() {
        workload.prepare();
    }

    void start() {
        workload.start();
    }

    /** Up to where its watchers have written down what they saw. */
    long seen() {
        return watchers.seen();
    }

    long count(OpType type) {
        return recorder.count(type);
    }

    /** Ends the traffic; the watchers go on. */
    void endTraffic() {
        workload.close();
    }

    /** Reads everything once more. */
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
