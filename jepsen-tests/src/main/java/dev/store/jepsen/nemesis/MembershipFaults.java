package dev.store.jepsen.nemesis;

import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.List;

/** Leadership transfers and membership changes. */
final class MembershipFaults {
    /** The name of the extra node that is added and removed. */
    static final String EXTRA_NODE = "n9";

    private static final Duration CALL = Duration.ofSeconds(10);

    private MembershipFaults() {}

    static String transfer(FaultContext context) {
        Node before = context.cluster().leader();
        List<Node> others = context.shuffled();
        others.remove(before);
        lead(context, others.get(0));
        return context.awaitNewLeader(before);
    }

    /** Transfers leadership to a node. */
    static void lead(FaultContext context, Node chosen) {
        // The transfer is rejected until the chosen node has caught up.
        Await.until(FaultContext.RECOVERY_TIMEOUT, "a transfer of leadership to " + chosen, () -> {
            if (context.cluster().awaitLeader(FaultContext.RECOVERY_TIMEOUT) != chosen) {
                return context.cluster()
                        .awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                        .client()
                        .cluster(CALL)
                        .transferLeadership(TransferLeadershipRequest.newBuilder()
                                .setName(chosen.name())
                                .build())
                        .isInitialized();
            }
            return true;
        });
    }

    static String replace(FaultContext context) {
        Cluster cluster = context.cluster();
        Node victim = context.anyNode();
        long pid = victim.pid();
        victim.kill();
        cluster.awaitReady(FaultContext.RECOVERY_TIMEOUT);
        MembershipChanges.replace(cluster, victim);
        return "process " + pid + " was killed, " + victim.name() + " rejoined as a voter with an empty data directory";
    }

    static String addAndRemove(FaultContext context) {
        Cluster cluster = context.cluster();
        Node extra = cluster.nodes().stream()
                .filter(node -> node.name().equals(EXTRA_NODE))
                .findFirst()
                .orElseGet(() -> cluster.newJoiner(EXTRA_NODE));
        extra.wipe();
        extra.start();
        MembershipChanges.join(cluster, extra);
        context.sleepBetween(500, 2_000);
        MembershipChanges.remove(cluster, extra);
        int code = extra.awaitExit(FaultContext.RECOVERY_TIMEOUT);
        return EXTRA_NODE + " became a voter, was removed and exited with code " + code;
    }
}
