package dev.store.raft.consensus.health;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaHealth.Fault;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.v1.HealthReport;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a member concludes about itself from one health check.
 *
 * @param faults the causes of its trouble, with messages for operators
 * @param unready whether load balancers should avoid it
 * @param leftBehind whether its subscribers should move to another member
 * @param bypassed whether its disk is stalled while the cluster commits without it
 * @param cutOff whether it cannot forward requests to a leader that another member works with
 */
record SelfDiagnosis(Map<Fault, String> faults, boolean unready, boolean leftBehind, boolean bypassed, boolean cutOff) {

    static final SelfDiagnosis HEALTHY = new SelfDiagnosis(Map.of(), false, false, false, false);

    /** A lack of contact is a fault after this many checks. That is longer than a restarted member needs to connect. */
    static final int NO_CONTACT_CHECKS = 6;

    /** A member is not ready if it has not applied what another member had applied this many checks ago. */
    private static final int BEHIND_CHECKS = 3;

    /** Syncs of this length are reported, even if no other member does better. */
    private static final long VERY_SLOW_SYNC_MS = 500;

    /** After a disk operation of this length a member is not ready, even if no other member does better. */
    private static final long HUNG_MS = 10_000;

    /**
     * @param noContactChecks the consecutive checks at which {@link #lacksLeader} was true
     * @param oneWay the members that are known to run, but cannot be called
     */
    static SelfDiagnosis of(ClusterHealth cluster, long noContactChecks, List<String> oneWay) {
        HealthReport own = cluster.own();
        Optional<String> leader = cluster.leaderOfOthers();
        boolean noContact = noContactChecks >= NO_CONTACT_CHECKS && lacksLeader(cluster);
        Map<Fault, String> faults = slowness(cluster);
        if (noContact && !own.getLeader().isEmpty()) {
            faults.put(
                    Fault.LEADER_UNREACHABLE,
                    "network: cannot call the client port of the leader " + RaftIds.name(own.getLeader())
                            + "; check the firewall and the leader's load");
        } else if (noContact && !faults.containsKey(Fault.DISK_STALLED)) {
            faults.put(
                    Fault.NO_REPLICATION,
                    "network: receives nothing from the leader " + RaftIds.name(leader.orElseThrow())
                            + " on the Raft port");
        } else if (!oneWay.isEmpty()) {
            faults.put(
                    Fault.PEER_UNREACHABLE,
                    "network: cannot call the client port of the running member " + String.join(", ", oneWay)
                            + "; check the firewall and client.advertise");
        }
        boolean bypassed = cluster.isBypassed();
        boolean behind = own.getChecksBehind() >= ClusterHealth.LEFT_BEHIND_CHECKS;
        return new SelfDiagnosis(
                faults,
                bypassed || noContact || own.getChecksBehind() >= BEHIND_CHECKS || own.getPendingSyncMs() >= HUNG_MS,
                bypassed || (behind && leader.isPresent()),
                bypassed,
                leader.isPresent() && (noContact || (bypassed && lacksLeader(cluster))));
    }

    /** Whether there is a leader that this member does not hear from or cannot call. */
    static boolean lacksLeader(ClusterHealth cluster) {
        HealthReport own = cluster.own();
        return own.getLeader().isEmpty()
                ? cluster.leaderOfOthers().isPresent()
                : !own.getLeader().equals(own.getMember()) && !own.containsRoundTripMs(own.getLeader());
    }

    private static Map<Fault, String> slowness(ClusterHealth cluster) {
        HealthReport own = cluster.own();
        Map<Fault, String> faults = new EnumMap<>(Fault.class);
        if (own.getPendingSyncMs() >= ClusterHealth.STALLED_MS) {
            faults.put(
                    Fault.DISK_STALLED,
                    "disk: a sync has not completed for " + Math.round(own.getPendingSyncMs() / 1e3)
                            + " s; check the disk and the kernel log");
        } else if (cluster.hasSlowDisk(own) || own.getMedianSyncMs() >= VERY_SLOW_SYNC_MS) {
            faults.put(
                    Fault.DISK_SLOW,
                    "disk: a sync takes " + own.getMedianSyncMs()
                            + " ms (the median of the last five); check the disk and its other users");
        }
        if (cluster.hasSlowNetwork(own)) {
            faults.put(
                    Fault.NETWORK_SLOW,
                    "network: responds much more slowly than the other members; check its network and CPU");
        }
        return faults;
    }

    /** The error for a request that would only time out here, and that another member can serve; otherwise null. */
    @Nullable
    StoreException refusal(boolean needsDisk) {
        if (bypassed && (needsDisk || cutOff)) {
            return new StoreException(ErrorCode.NOT_READY, "this member's disk is stalled; use another member");
        }
        return cutOff
                ? new StoreException(
                        ErrorCode.NO_LEADER, "no leader: this member is cut off from it; use another member")
                : null;
    }
}
