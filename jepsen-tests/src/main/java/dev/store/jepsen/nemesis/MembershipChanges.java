package dev.store.jepsen.nemesis;

import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.Optional;

/**
 * Retries membership changes until the membership is as requested. An attempt whose response was lost may have
 * succeeded, so each retry checks the current membership first.
 */
final class MembershipChanges {
    private static final Duration CALL = Duration.ofSeconds(10);

    private MembershipChanges() {}

    static void remove(Cluster cluster, Node node) {
        Await.until(FaultContext.RECOVERY_TIMEOUT, node + " to be removed", () -> {
            if (roleOf(cluster, node.name()).isPresent()) {
                cluster.remove(node);
            }
            return roleOf(cluster, node.name()).isEmpty();
        });
    }

    /** Adds a running node with an empty data directory, and promotes it to voter. */
    static void join(Cluster cluster, Node node) {
        Await.until(FaultContext.RECOVERY_TIMEOUT, node + " to become a voter", () -> {
            Optional<MemberRole> role = roleOf(cluster, node.name());
            if (role.isEmpty()) {
                cluster.addLearner(node);
            } else if (role.get() == MemberRole.MEMBER_ROLE_LEARNER) {
                cluster.promote(node);
            }
            return role.equals(Optional.of(MemberRole.MEMBER_ROLE_FOLLOWER))
                    || role.equals(Optional.of(MemberRole.MEMBER_ROLE_LEADER));
        });
    }

    /** Follows the advice of a node that cannot use its data: removes it, deletes its data, and adds it again. */
    static void replace(Cluster cluster, Node node) {
        remove(cluster, node);
        node.wipe();
        node.configureToJoin();
        node.start();
        join(cluster, node);
    }

    private static Optional<MemberRole> roleOf(Cluster cluster, String name) {
        return cluster
                .awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                .client()
                .cluster(CALL)
                .members(MembersRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .filter(member -> member.getName().equals(name))
                .map(Member::getRole)
                .findFirst();
    }
}
