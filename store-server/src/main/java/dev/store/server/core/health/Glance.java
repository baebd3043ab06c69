package dev.store.server.core.health;

import dev.store.raft.ReplicaInfo;
import java.util.List;

/**
 * The state of a node at one moment, with the checks of each health probe.
 *
 * @param info its Raft status
 * @param stopping whether it is shutting down
 * @param full whether its disk is full
 */
record Glance(ReplicaInfo info, boolean stopping, boolean full) {
    /**
     * The liveness checks. They do not depend on other members, because restarting this node would only delay the
     * recovery of a lost quorum.
     */
    List<Check> lives() {
        return List.of(Check.passed("ping"));
    }

    /**
     * The startup checks. They do not depend on other members either, but they fail while the node is receiving its
     * initial state, because a restart would start that transfer again.
     */
    List<Check> hasStarted() {
        boolean received = info.appliedIndex() >= 0 || info.leader() == null || info.waitsToJoin();
        return List.of(
                Check.passed("storage"),
                Check.of("state", received, "the state is being received from another member"));
    }

    /**
     * The readiness checks. A node with a full disk is still ready: it serves reads and deletes, and forwards other
     * writes.
     */
    List<Check> isReady() {
        return List.of(
                Check.of("running", !stopping, "the node is stopping"),
                Check.of("member", !info.waitsToJoin(), "the node is waiting to be added to a cluster"),
                Check.of("leader", info.leader() != null, "no leader is known"),
                Check.of(
                        "applied",
                        info.ready() || info.leader() == null,
                        "applied " + info.appliedIndex() + " of " + info.committedIndex() + " entries"),
                new Check("disk", true, full ? "the disk is full, and only deletes are accepted" : ""));
    }
}
