package dev.store.raft.consensus.health;

import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaHealth;
import dev.store.raft.consensus.ratis.log.DiskTimer;
import dev.store.raft.consensus.ratis.transport.NoRatisMetrics;
import dev.store.raft.v1.HealthReport;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.raftlog.RaftLog;

/** Measures how long this member's disk takes. All members sync the same entries, so their results are comparable. */
final class DiskLatency {

    private final DiskTimer syncs;
    private final DiskTimer tasks;
    private final DiskTimer probes = new DiskTimer(System::nanoTime);
    private final AtomicBoolean probing = new AtomicBoolean();
    private final Runnable sync;

    /** @param sync syncs something on the log's disk */
    DiskLatency(RaftLog log, Runnable sync) {
        this.syncs = NoRatisMetrics.syncs(log);
        this.tasks = NoRatisMetrics.tasks(log);
        this.sync = sync;
    }

    /**
     * Tests the disk in the background. A member that hangs while it stores a vote accepts no more entries, so its log
     * writer is idle and shows nothing.
     */
    void probe() {
        if (probing.compareAndSet(false, true)) {
            new NamedThreads("disk-probe").newThread(this::runProbe).start();
        }
    }

    private void runProbe() {
        Timekeeper.Context timed = probes.time();
        try {
            sync.run();
        } finally {
            timed.stop();
            probing.set(false);
        }
    }

    private long pendingMillis() {
        return Math.max(tasks.pendingMillis(), probes.pendingMillis());
    }

    HealthReport.Builder report() {
        return HealthReport.newBuilder()
                .setPendingSyncMs(pendingMillis())
                .setLastSyncMs(syncs.lastMillis())
                .setMedianSyncMs(syncs.medianMillis());
    }

    ReplicaHealth.Syncs histogram() {
        return syncs.histogram(Duration.ofMillis(pendingMillis()));
    }
}
