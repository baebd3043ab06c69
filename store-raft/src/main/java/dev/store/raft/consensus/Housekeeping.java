package dev.store.raft.consensus;

import dev.store.raft.AlignedTimer;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.ratis.log.CommitIndexMarkerFile;
import dev.store.raft.consensus.ratis.log.LogEndCheck;
import dev.store.raft.consensus.ratis.log.LogMemory;
import dev.store.raft.consensus.ratis.replication.PeerMonitor;
import dev.store.raft.consensus.snapshot.IncomingSnapshotCleaner;
import dev.store.raft.consensus.snapshot.SnapshotSchedule;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.snapshot.SnapshotWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a replica's periodic background tasks, such as snapshots, disk checks and divergence checks, on a thread that
 * may block on disk I/O.
 */
final class Housekeeping {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

    private final ReplicaCore core;
    private final ScheduledExecutorService background;
    private final SnapshotWriter writer;

    Housekeeping(ReplicaCore core, ScheduledExecutorService background) {
        this.core = core;
        this.background = background;
        this.writer = new SnapshotWriter(
                core.options,
                core.snapshots,
                core.raft::takeSnapshot,
                () -> core.applied.index(),
                () -> core.raft.division().getInfo().getLeaderId() == null,
                background);
    }

    void start() {
        Supervisor supervisor = new Supervisor(core);
        Progress progress = new Progress(core);
        SnapshotSchedule snapshots = new SnapshotSchedule(
                core.options.storage(), LogMemory.CURRENT, core.snapshots, core.raft::takeSnapshot, progress);
        every(250, supervisor::check);
        DivergenceCheck divergence = new DivergenceCheck(core);
        every(500, () -> {
            // A snapshot of a damaged state would displace the older snapshots and the log, which a rescue needs.
            if (!core.damage.isDamaged()) {
                snapshots.check();
            }
        });
        FlushSchedule flushes = new FlushSchedule(progress::bytesApplied, progress::flush);
        every(FlushSchedule.INTERVAL.toMillis(), () -> {
            if (!core.damage.isDamaged() && !core.disk.isNearlyFull()) {
                flushes.check();
            }
        });
        CommitIndexMarkerFile mark = new CommitIndexMarkerFile(
                core.options.dataDirectory(),
                () -> core.raft.division().getRaftLog().getLastCommittedIndex());
        every(500, mark::update);
        every(3_000, divergence::check);
        every(500, new PeerMonitor(core.raft, core.appenders, core.options.timings())::check);
        every(1_000, core.disk::check);
        every(1_000, core.status::measure);
        every(2_000, new IncomingSnapshotCleaner(core.options.dataDirectory(), System::nanoTime)::cleanUp);
    }

    /** Exposes the replica's progress to the snapshot schedule. */
    private record Progress(ReplicaCore core) implements SnapshotSchedule.Progress {
        @Override
        public long bytesApplied() {
            return core.machine.bytesApplied();
        }

        @Override
        public long appliedIndex() {
            return core.applied.index();
        }

        @Override
        public void flush() {
            var _ = core.holder.with(keyspace -> {
                keyspace.flush();
                return true;
            });
        }
    }

    private void every(long millis, Runnable task) {
        AlignedTimer.repeat(background, Duration.ofMillis(millis), () -> quietly(task));
    }

    private void quietly(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            // Catch errors too, because the executor would silently stop repeating the task.
            if (!core.closed.get()) {
                LOG.warn("a background task failed", e);
            }
        }
    }

    /** Throws if the state has applied an index that neither the log nor a snapshot reaches. */
    void checkLogReachesState() {
        long log = core.raft.division().getRaftLog().getNextIndex() - 1;
        SnapshotStore.Snapshot snapshot = core.snapshots.latest();
        long reached = Math.max(log, snapshot == null ? -1 : snapshot.position().getIndex());
        LogEndCheck.require(core.options, "the state machine has applied", core.applied.index(), reached);
    }

    CompletableFuture<SnapshotFile> writeSnapshot(Path file) {
        return writer.write(file);
    }
}
