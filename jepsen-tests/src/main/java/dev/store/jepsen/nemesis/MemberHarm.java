package dev.store.jepsen.nemesis;

import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Cluster;
import dev.store.jepsen.cluster.Node;
import java.time.Duration;
import java.util.List;

/** Leadership transfers and membership changes. */
final class MemberHarm {
    /** The name of the extra node that is added and removed. */
    static final String FURTHER = "n9";

    private static final Duration CALL = Duration.ofSeconds(10);

    private MemberHarm() {}

    static String transfer(Scene scene) {
        Node before = scene.cluster().leader();
        List<Node> others = scene.shuffled();
        others.remove(before);
        lead(scene, others.get(0));
        return scene.anotherLeads(before);
    }

    /** Transfers leadership to a node. */
    static void lead(Scene scene, Node chosen) {
        // The transfer is rejected until the chosen node has caught up.
        Await.until(Scene.HEAL, "a transfer of leadership to " + chosen, () -> {
            if (scene.cluster().awaitLeader(Scene.HEAL) != chosen) {
                return scene.cluster()
                        .awaitLeader(Scene.HEAL)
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

    static String replace(Scene scene) {
        Cluster cluster = scene.cluster();
        Node victim = scene.anyNode();
        long pid = victim.pid();
        victim.kill();
        cluster.awaitReady(Scene.HEAL);
        Members.replace(cluster, victim);
        return "process " + pid + " was killed, " + victim.name() + " rejoined as a voter with an empty data directory";
    }

    static String addAndRemove(Scene scene) {
        Cluster cluster = scene.cluster();
        Node further = cluster.nodes().stream()
                .filter(node -> node.name().equals(FURTHER))
                .findFirst()
                .orElseGet(() -> cluster.newJoiner(FURTHER));
        further.wipe();
        further.start();
        Members.join(cluster, further);
        scene.last(500, 2_000);
        Members.remove(cluster, further);
        int code = further.awaitExit(Scene.HEAL);
        return FURTHER + " became a voter, was removed and exited with code " + code;
    }
}
