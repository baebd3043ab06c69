package dev.store.server.kernel.health;

import dev.store.raft.ReplicaHealth.Fault;
import dev.store.raft.ReplicaInfo;
import java.util.List;
import java.util.Set;

/**
 * The state of a node at one moment, with the checks of each health probe.
 *
 * @param info its Raft status
 * @param stopping whether it is shutting down
 * @param full whether its disk is full
 * @param faults what keeps it from making progress
 */
record ProbeState(ReplicaInfo info, boolean stopping, boolean full, Set<Fault> faults) {
    /**
     * The liveness checks. They do not depend on other members, because restarting this node would only delay the
     * recovery of a lost quorum.
     */
    List<ProbeCheck> liveness() {
        return List.of(ProbeCheck.passed("ping"));
    }

    /**
     * The startup checks. They do not depend on other members either, but they fail while the node is receiving its
     * initial state, because a restart would start that transfer again.
     */
    List<ProbeCheck> startup() {
        boolean received = info.appliedIndex() >= 0 || info.leader() == null || info.waitsToJoin();
        return List.of(
                ProbeCheck.passed("storage"),
                ProbeCheck.of("state", received, "the state is being received from another member"));
    }

    /**
     * The readiness checks. A node with a full disk is still ready: it serves reads and deletes, and forwards other
     * writes.
     */
    List<ProbeCheck> readiness() {
        boolean stalled = !info.ready() && faults.contains(Fault.DISK_STALLED);
        boolean cutOff = faults.contains(Fault.LEADER_UNREACHABLE);
        return List.of(
                ProbeCheck.of("running", !stopping, "the node is stopping"),
                ProbeCheck.of("member", !info.waitsToJoin(), "the node is waiting to be added to a cluster"),
                ProbeCheck.of(
                        "leader",
                        info.leader() != null && !cutOff,
                        cutOff ? "the leader cannot be called" : "no leader is known"),
                ProbeCheck.of(
                        "applied",
                        info.ready() || info.leader() == null || cutOff,
                        "applied " + info.appliedIndex() + " of " + info.committedIndex() + " entries"),
                stalled
                        ? new ProbeCheck("disk", false, "a sync does not complete")
                        : new ProbeCheck("disk", true, full ? "the disk is full, and only deletes are accepted" : ""));
    }
}
