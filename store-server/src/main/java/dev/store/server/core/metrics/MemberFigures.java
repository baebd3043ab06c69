package dev.store.server.core.metrics;

import dev.store.api.v1.LogFigures;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MemoryShare;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.StorageFigures;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.watch.WatchFigures;
import dev.store.server.core.grpc.NodeFigures;
import java.util.List;
import java.util.Locale;

/** The member as its status tells it: its place in the cluster, its log, its storage and its memory. */
final class MemberFigures implements Measured {
    private static final List<MemberRole> ROLES = List.of(
            MemberRole.MEMBER_ROLE_LEADER,
            MemberRole.MEMBER_ROLE_FOLLOWER,
            MemberRole.MEMBER_ROLE_CANDIDATE,
            MemberRole.MEMBER_ROLE_LEARNER);

    private final Replica replica;
    private final NodeFigures node;

    MemberFigures(Replica replica, NodeFigures node) {
        this.replica = replica;
        this.node = node;
    }

    @Override
    public void measure(Figures figures) {
        // Of this member, so it is there at once.
        StatusResponse status = node.complete(replica.localCalls().status().join());
        ReplicaInfo info = replica.info();
        figures.info("store_build", "Version of the program.", "version", status.getVersion());
        figures.gauge("store_problems", "How many things `store status` says are wrong.", status.getProblemsCount());
        cluster(figures, status, info);
        log(figures, status.getLog());
        storage(figures, status.getStorage());
        memory(figures, status.getMemoryList());
        watches(figures, replica.watchHub().figures());
        figures.gauge("store_leases", "Leases that exist.", status.getLeases());
        figures.gauge("store_revision", "Newest revision.", info.revision());
    }

    private static void cluster(Figures figures, StatusResponse status, ReplicaInfo info) {
        for (MemberRole role : ROLES) {
            String name = role.name().replace("MEMBER_ROLE_", "").toLowerCase(Locale.ROOT);
            figures.gauge(
                    "store_raft_role",
                    "Role of this member: 1 for the one it has.",
                    status.getRole() == role,
                    "role",
                    name);
        }
        figures.gauge("store_ready", "Whether a leader is known and this member keeps up with it.", info.ready());
        figures.gauge("store_raft_has_leader", "Whether a leader is known.", info.leader() != null);
        figures.gauge("store_raft_term", "Present term. Each election begins one.", info.term());
        figures.gauge(
                "store_raft_voters",
                "Members with a vote.",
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
        figures.gauge("store_storage_live_bytes", "Size of what is not deleted, by estimate.", storage.getLiveBytes());
        figures.gauge("store_storage_keys", "Number of keys, by estimate.", storage.getEstimatedKeys());
        figures.gauge("store_storage_free_bytes", "Free on the disk of the data folder.", storage.getFreeBytes());
        figures.gauge("store_storage_full", "Whether nothing is stored until there is room.", storage.getFull());
        figures.gauge(
                "store_compacted_revision", "History before this revision is forgotten.", storage.getCompactRevision());
        figures.gauge(
                "store_physically_compacted_revision",
                "What was forgotten up to this revision takes no more room.",
                storage.getPhysicallyCompactedRevision());
    }

    private static void memory(Figures figures, List<MemoryShare> shares) {
        for (MemoryShare share : shares) {
            figures.gauge(
                    "store_memory_held_bytes",
                    "Memory taken, by what it is for.",
                    share.getHeldBytes(),
                    "of",
                    share.getOf());
            figures.gauge(
                    "store_memory_max_bytes",
                    "Memory from which on nothing is added.",
                    share.getMaxBytes(),
                    "of",
                    share.getOf());
        }
    }

    private static void watches(Figures figures, WatchFigures watches) {
        figures.gauge("store_watches", "Watches that are open.", watches.watchers());
        figures.gauge(
                "store_watches_behind", "Watches that read history as they cannot be fed live.", watches.behind());
        figures.gauge("store_watch_lag_revisions", "Most revisions that a watch is behind.", watches.maxLag());
        figures.gauge(
                "store_watch_buffered_bytes", "What waits for callers of watches to read it.", watches.bufferedBytes());
        figures.counter(
                "store_watch_fell_behind", "How often a watch was too slow to be fed live.", watches.fellBehind());
    }
}
