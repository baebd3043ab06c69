package dev.store.server.core.health;

import dev.store.raft.ReplicaInfo;
import java.util.List;

/**
 * A node at one moment, as probes see it.
 *
 * @param info its place in the cluster
 * @param stopping whether it is being stopped
 * @param full whether its disk has no room for anything new
 */
record Glance(ReplicaInfo info, boolean stopping, boolean full) {
    /** Whoever restarts it for want of this must not wait for others: a majority that is missing comes back sooner without that. */
    List<Check> lives() {
        return List.of(Check.passed("ping"));
    }

    /** It waits for nobody either, but for a state that is on its way: a restart would begin that anew. */
    List<Check> hasStarted() {
        boolean received = info.appliedIndex() >= 0 || info.leader() == null || info.waitsToJoin();
        return List.of(Check.passed("storage"), Check.of("state", received, "it is being sent by another member"));
    }

    /** Whether it is worth to send it calls. One whose disk is full still reads and deletes, and forwards the rest. */
    List<Check> isReady() {
        return List.of(
                Check.of("running", !stopping, "the node stops"),
                Check.of("member", !info.waitsToJoin(), "the node waits to be added to a cluster"),
                Check.of("leader", info.leader() != null, "no leader is known"),
                Check.of(
                        "applied",
                        info.ready() || info.leader() == null,
                        "applied " + info.appliedIndex() + " of " + info.committedIndex() + " entries"),
                new Check("disk", true, full ? "so full that only deletions are stored" : ""));
    }
}
