package dev.store.server.core.metrics;

import dev.store.api.v1.LogFigures;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MemoryShare;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.StorageFigures;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.watch.WatchStats;
import dev.store.server.core.grpc.NodeStatusReporter;
import java.util.List;
import java.util.Locale;

/** Exports the metrics in a member's status: Raft role, log, storage, memory and watches. */
final class MemberFigures implements Measured {
    private static final List<MemberRole> ROLES = List.of(
            MemberRole.MEMBER_ROLE_LEADER,
            MemberRole.MEMBER_ROLE_FOLLOWER,
            MemberRole.MEMBER_ROLE_CANDIDATE,
            MemberRole.MEMBER_ROLE_LEARNER);

    private final Replica replica;
    private final NodeStatusReporter node;

    MemberFigures(Replica replica, NodeStatusReporter node) {
        this.replica = replica;
        this.node = node;
    }

    @Override
    public void measure(Figures figures) {
        // The status is local, so the future is already complete.
        StatusResponse status = node.complete(replica.localCalls().status().join());
        ReplicaInfo info = replica.info();
        figures.info("store_build", "Version of the server.", "version", status.getVersion());
        figures.gauge("store_problems", "Number of problems that `store status` reports.", status.getProblemsCount());
        cluster(figures, status, info);
        log(figures, status.getLog());
        storage(figures, status.getStorage());
        memory(figures, status.getMemoryList());
        watches(figures, replica.watchHub().stats());
        figures.gauge("store_leases", "Number of leases.", status.getLeases());
        figures.gauge("store_revision", "Current revision.", info.revision());
    }

    private static void cluster(Figures figures, StatusResponse status, ReplicaInfo info) {
        for (MemberRole role : ROLES) {
            String name = role.name().replace("MEMBER_ROLE_", "").toLowerCase(Locale.ROOT);
            figures.gauge(
                    "store_raft_role",
                    "Raft role of this member: 1 for the current role, 0 for the others.",
                    status.getRole() == role,
                    "role",
                    name);
        }
        figures.gauge("store_ready", "Whether a leader is known and this member keeps up with it.", info.ready());
        figures.gauge("store_raft_has_leader", "Whether a leader is known.", info.leader() != null);
        figures.gauge("store_raft_term", "Current Raft term. Each election starts a new one.", info.term());
        figures.gauge(
                "store_raft_voters",
                "Number of voting members.",
                info.members().stream().filter(member -> !member.learner()).count());
    }

    private static void log(Figures figures, LogFigures log) {
        figures.gauge("store_raft_committed_index", "Last index known to be committed.", log.getCommittedIndex());
        figures.gauge("store_raft_applied_index", "Last index applied.", log.getAppliedIndex());
        figures.gauge(
                "store_raft_lag_entries",
                "Committed entries that are not applied yet.",
                Math.max(0, log.getCommittedIndex() - log.getAppliedIndex()));
        figures.gauge("store_raft_first_index", "First index still in the log.", log.getFirstIndex());
        figures.gauge("store_raft_last_index", "Last index in the log.", log.getLastIndex());
        figures.gauge("store_raft_log_bytes", "Size of the log on disk.", log.getLogBytes());
        figures.gauge(
                "store_snapshot_index", "Index of the newest snapshot; -1 if there is none.", log.getSnapshotIndex());
        figures.gauge("store_snapshot_bytes", "Size of the newest snapshot.", log.getSnapshotBytes());
        figures.gauge(
                "store_snapshot_timestamp_seconds",
                "When the newest snapshot was taken; 0 if there is none.",
                log.getSnapshotAtMs() / 1e3);
    }

    private static void storage(Figures figures, StorageFigures storage) {
        figures.gauge("store_storage_bytes", "Size of the storage on disk.", storage.getDbSizeBytes());
        figures.gauge("store_storage_live_bytes", "Estimated size of the live data.", storage.getLiveBytes());
        figures.gauge("store_storage_keys", "Estimated number of keys.", storage.getEstimatedKeys());
        figures.gauge(
                "store_storage_free_bytes", "Free space on the disk of the data directory.", storage.getFreeBytes());
        figures.gauge(
                "store_storage_full", "Whether writes are rejected because the storage is full.", storage.getFull());
        figures.gauge(
                "store_compacted_revision",
                "Revision before which the history is compacted.",
                storage.getCompactRevision());
        figures.gauge(
                "store_physically_compacted_revision",
                "Revision up to which compacted history has been deleted from storage.",
                storage.getPhysicallyCompactedRevision());
    }

    private static void memory(Figures figures, List<MemoryShare> shares) {
        for (MemoryShare share : shares) {
            figures.gauge(
                    "store_memory_held_bytes", "Memory in use, by budget.", share.getHeldBytes(), "of", share.getOf());
            figures.gauge(
                    "store_memory_max_bytes", "Limit of each memory budget.", share.getMaxBytes(), "of", share.getOf());
        }
    }

    private static void watches(Figures figures, WatchStats watches) {
        figures.gauge("store_watches", "Number of open watches.", watches.watchers());
        figures.gauge("store_watches_behind", "Watches that are catching up from history.", watches.behind());
        figures.gauge("store_watch_lag_revisions", "Largest lag of any watch, in revisions.", watches.maxLag());
        figures.gauge(
                "store_watch_buffered_bytes",
                "Bytes of events that watch clients have not read yet.",
                watches.bufferedBytes());
        figures.counter(
                "store_watch_fell_behind",
                "Times that a watch was too slow for live events and fell back to history.",
                watches.fellBehind());
    }
}
