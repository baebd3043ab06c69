package dev.store.server.kernel.metrics;

import dev.store.api.v1.LogFigures;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MemoryShare;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.StorageFigures;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaHealth;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.watch.WatchStats;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Exports the metrics in a member's status: Raft role, log, storage, memory and watches. */
final class MemberMetrics implements MetricsSource {
    private static final List<MemberRole> ROLES = List.of(
            MemberRole.MEMBER_ROLE_LEADER,
            MemberRole.MEMBER_ROLE_FOLLOWER,
            MemberRole.MEMBER_ROLE_CANDIDATE,
            MemberRole.MEMBER_ROLE_LEARNER);

    private final Replica replica;
    private final NodeStatusReporter node;

    MemberMetrics(Replica replica, NodeStatusReporter node) {
        this.replica = replica;
        this.node = node;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        // The status is local, so the future is already complete.
        StatusResponse status = node.complete(replica.localCalls().status().join());
        ReplicaInfo info = replica.info();
        metrics.info("store_build", "Version of the server.", "version", status.getVersion());
        metrics.gauge("store_problems", "Number of problems that `store status` reports.", status.getProblemsCount());
        cluster(metrics, status, info);
        log(metrics, status.getLog());
        health(metrics, replica.health());
        storage(metrics, status.getStorage());
        memory(metrics, status.getMemoryList());
        watches(metrics, replica.watchHub().stats());
        metrics.gauge("store_leases", "Number of leases.", status.getLeases());
        metrics.gauge(
                "store_expiry_paused",
                "Whether this leader holds back the expiry of leases and instances.",
                replica.expiryPause().cause() != null);
        metrics.counter(
                "store_expiry_paused_seconds",
                "Time for which this member has held back expiry.",
                replica.expiryPause().total().toSeconds());
        metrics.gauge(
                "store_lease_overdue_seconds",
                "How far the oldest lease is past its TTL.",
                replica.leaseOverdue().toMillis() / 1000.0);
        metrics.gauge("store_revision", "Current revision.", info.revision());
    }

    private static void cluster(MetricsCollector metrics, StatusResponse status, ReplicaInfo info) {
        for (MemberRole role : ROLES) {
            String name = role.name().replace("MEMBER_ROLE_", "").toLowerCase(Locale.ROOT);
            metrics.gauge(
                    "store_raft_role",
                    "Raft role of this member: 1 for the current role, 0 for the others.",
                    status.getRole() == role,
                    "role",
                    name);
        }
        metrics.gauge("store_ready", "Whether a leader is known and this member keeps up with it.", info.ready());
        metrics.gauge("store_raft_has_leader", "Whether a leader is known.", info.leader() != null);
        metrics.gauge("store_raft_term", "Current Raft term. Each election starts a new one.", info.term());
        metrics.gauge(
                "store_raft_voters",
                "Number of voting members.",
                info.members().stream().filter(member -> !member.learner()).count());
    }

    private static void log(MetricsCollector metrics, LogFigures log) {
        metrics.gauge("store_raft_committed_index", "Last index known to be committed.", log.getCommittedIndex());
        metrics.gauge("store_raft_applied_index", "Last index applied.", log.getAppliedIndex());
        metrics.gauge(
                "store_raft_lag_entries",
                "Committed entries that are not applied yet.",
                Math.max(0, log.getCommittedIndex() - log.getAppliedIndex()));
        metrics.gauge("store_raft_first_index", "First index still in the log.", log.getFirstIndex());
        metrics.gauge("store_raft_last_index", "Last index in the log.", log.getLastIndex());
        metrics.gauge("store_raft_log_bytes", "Size of the log on disk.", log.getLogBytes());
        metrics.gauge(
                "store_snapshot_index", "Index of the newest snapshot; -1 if there is none.", log.getSnapshotIndex());
        metrics.gauge("store_snapshot_bytes", "Size of the newest snapshot.", log.getSnapshotBytes());
        metrics.gauge(
                "store_snapshot_timestamp_seconds",
                "When the newest snapshot was taken; 0 if there is none.",
                log.getSnapshotAtMs() / 1e3);
    }

    private static void health(MetricsCollector metrics, ReplicaHealth health) {
        for (ReplicaHealth.Fault fault : ReplicaHealth.Fault.values()) {
            metrics.gauge(
                    "store_member_fault",
                    "Whether this member has a fault of its disk or network, by cause.",
                    health.faults().containsKey(fault),
                    "cause",
                    fault.name().toLowerCase(Locale.ROOT));
        }
        health.roundTrips()
                .forEach((peer, time) -> metrics.gauge(
                        "store_peer_round_trip_seconds",
                        "Duration of the last health call to each member that responds.",
                        time.toNanos() / 1e9,
                        "peer",
                        peer));
        health.followerLag()
                .forEach((peer, entries) -> metrics.gauge(
                        "store_raft_follower_lag_entries",
                        "Committed entries that a member has not acknowledged. Only the leader exports it.",
                        entries,
                        "peer",
                        peer));
        ReplicaHealth.Syncs syncs = health.syncs();
        long[] counts = syncs.counts().stream().mapToLong(Long::longValue).toArray();
        double[] ends = new double[counts.length];
        Arrays.setAll(ends, i -> i == counts.length - 1 ? Double.POSITIVE_INFINITY : (1 << i) / 1e3);
        metrics.histogram(
                "store_raft_sync_seconds",
                "Duration of the log's syncs.",
                ends,
                counts,
                syncs.total().toNanos() / 1e9);
        metrics.gauge(
                "store_raft_sync_pending_seconds",
                "How long the log's current disk operation has been running.",
                syncs.pending().toMillis() / 1e3);
    }

    private static void storage(MetricsCollector metrics, StorageFigures storage) {
        metrics.gauge("store_storage_bytes", "Size of the storage on disk.", storage.getDbSizeBytes());
        metrics.gauge("store_storage_live_bytes", "Estimated size of the live data.", storage.getLiveBytes());
        metrics.gauge("store_storage_keys", "Estimated number of keys.", storage.getEstimatedKeys());
        metrics.gauge(
                "store_storage_free_bytes", "Free space on the disk of the data directory.", storage.getFreeBytes());
        metrics.gauge(
                "store_storage_full", "Whether writes are rejected because the storage is full.", storage.getFull());
        metrics.gauge(
                "store_compacted_revision",
                "Revision before which the history is compacted.",
                storage.getCompactRevision());
        metrics.gauge(
                "store_physically_compacted_revision",
                "Revision up to which compacted history has been deleted from storage.",
                storage.getPhysicallyCompactedRevision());
    }

    private static void memory(MetricsCollector metrics, List<MemoryShare> shares) {
        for (MemoryShare share : shares) {
            metrics.gauge(
                    "store_memory_held_bytes", "Memory in use, by budget.", share.getHeldBytes(), "of", share.getOf());
            metrics.gauge(
                    "store_memory_max_bytes", "Limit of each memory budget.", share.getMaxBytes(), "of", share.getOf());
        }
    }

    private static void watches(MetricsCollector metrics, WatchStats watches) {
        metrics.gauge("store_watches", "Number of open watches.", watches.watchers());
        metrics.gauge("store_watches_behind", "Watches that are catching up from history.", watches.behind());
        metrics.gauge("store_watch_lag_revisions", "Largest lag of any watch, in revisions.", watches.maxLag());
        metrics.gauge(
                "store_watch_buffered_bytes",
                "Bytes of events that watch clients have not read yet.",
                watches.bufferedBytes());
        metrics.counter(
                "store_watch_fell_behind",
                "Times that a watch was too slow for live events and fell back to history.",
                watches.fellBehind());
    }
}
