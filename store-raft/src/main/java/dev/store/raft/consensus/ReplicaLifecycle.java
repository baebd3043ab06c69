package dev.store.raft.consensus;

import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.founding.OwnFounding;
import dev.store.raft.consensus.recovery.StartRepair;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the components of a replica, and shuts them down, each in the right order. */
final class ReplicaLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycle.class);
    private static final Duration RAFT_CLOSE_TIMEOUT = Duration.ofSeconds(15);

    private ReplicaLifecycle() {}

    static ReplicaCore start(ReplicaOptions options, ReplicaDependencies dependencies) {
        DataDirectory dataDirectory = DataDirectory.open(options, dependencies.clock());
        ReplicaCore core = null;
        StartRepair repair = new StartRepair(
                options, dependencies.members(), dependencies.repair().callbacks());
        try {
            StartChecks.requireFreePort(options.location().raftListen());
            // Only a majority of the same history may justify a repair.
            dependencies.members().checkFounding(OwnFounding.open(options, null));
            repair.run();
            core = new ReplicaCore(options, dependencies, dataDirectory);
            start(core);
            return core;
        } catch (IOException | RuntimeException e) {
            if (core != null) {
                close(core);
            }
            closeQuietly(dataDirectory);
            throw repair.failed(StartChecks.explain(options, e));
        }
    }

    private static void start(ReplicaCore core) throws IOException {
        core.upkeep.beforeStart();
        core.raft.start();
        core.progress.start(core.threads.timer());
        core.upkeep.start();
        core.housekeeping.checkLogReachesState();
        core.proposer.start();
        core.periodicWork.start(core.threads);
        core.housekeeping.start();
        core.damage.start();
        core.levels.start(core.threads.background(), Duration.ofSeconds(1));
    }

    static void close(ReplicaCore core) {
        if (!core.closed.compareAndSet(false, true)) {
            return;
        }
        core.handover.beforeShutdown(LeaderHandover.TIMEOUT);
        core.proposer.close();
        core.watches.hub().close();
        core.threads.stopPeriodicWork();
        core.upkeep.close();
        core.damage.close();
        boolean ended = closeRaft(core);
        core.leadership.lose();
        core.applied.close();
        core.threads.stopReplies();
        if (ended) {
            core.holder.close();
            closeQuietly(core.dataDirectory);
        } else {
            // The apply thread may still be running, and RocksDB must not be closed under it. The process is exiting
            // anyway.
            LOG.warn(
                    "member {}: Ratis did not shut down within {}",
                    core.options.self().name(),
                    RAFT_CLOSE_TIMEOUT);
        }
    }

    /** Closes Ratis with a timeout. Ratis waits for its threads indefinitely, which a stopping process must not do. */
    private static boolean closeRaft(ReplicaCore core) {
        Thread closer =
                new NamedThreads("close-" + core.options.self().name()).newThread(() -> closeQuietly(core.raft));
        closer.start();
        try {
            return closer.join(RAFT_CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !closer.isAlive();
        }
    }

    private static void closeQuietly(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.warn("cannot close {}: {}", part.getClass().getSimpleName(), e.toString());
        }
    }
}
