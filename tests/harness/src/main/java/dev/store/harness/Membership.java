package dev.store.harness;

import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import java.time.Duration;
import java.util.List;

/** Changes the membership of a cluster, and waits until each change is complete. */
public final class Membership {
    private Membership() {}

    /**
     * Adds a learner with retries. The new node cannot be added until it responds, and an attempt whose response was
     * lost may have succeeded.
     */
    public static void addLearner(Cluster cluster, Node node) {
        addLearner(cluster, node, Await.TIMEOUT);
    }

    /** The same with a timeout. The membership change completes only after the node has received the whole state. */
    public static void addLearner(Cluster cluster, Node node, Duration limit) {
        Await.until(limit, node + " to become a learner", () -> {
            if (members(cluster).stream().noneMatch(member -> member.getName().equals(node.name()))) {
                cluster.addLearner(node);
            }
            return true;
        });
    }

    public static void promote(Cluster cluster, Node node) {
        Await.until(Await.TIMEOUT, node + " to become a voter", () -> {
            if (roleOf(cluster, node.name()) == MemberRole.MEMBER_ROLE_LEARNER) {
                cluster.promote(node);
            }
            return roleOf(cluster, node.name()) == MemberRole.MEMBER_ROLE_FOLLOWER;
        });
    }

    /** Returns the role of a member, or the unknown role if no member has that name. */
    public static MemberRole roleOf(Cluster cluster, String name) {
        return members(cluster).stream()
                .filter(member -> member.getName().equals(name))
                .findFirst()
                .map(Member::getRole)
                .orElse(MemberRole.MEMBER_ROLE_UNKNOWN);
    }

    public static List<Member> members(Cluster cluster) {
        return cluster.leader()
                .client()
                .cluster(Duration.ofSeconds(10))
                .members(MembersRequest.getDefaultInstance())
                .getMembersList();
    }
}
