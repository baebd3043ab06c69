package dev.store.jepsen.nemesis;

import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.HarnessException;
import dev.store.jepsen.cluster.IneffectiveFaultException;
import dev.store.jepsen.cluster.NamespaceNetwork;
import dev.store.jepsen.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Network partitions and packet loss. The count of dropped packets is the evidence that a fault took effect. */
final class PartitionFaults {
    private static final int FLAPS = 8;
    private static final int LOSS_PERCENT = 20;

    private PartitionFaults() {}

    static String leader(FaultContext scene) {
        Node leader = scene.cluster().leader();
        List<Node> others = new ArrayList<>(scene.cluster().live());
        others.remove(leader);
        return cut(scene, () -> separate(scene, List.of(leader), others), () -> scene.awaitNewLeader(leader));
    }

    static String one(FaultContext scene) {
        Node victim = scene.anyNode();
        List<Node> others = new ArrayList<>(scene.cluster().live());
        others.remove(victim);
        return cut(scene, () -> separate(scene, List.of(victim), others), () -> victim.name() + " was isolated");
    }

    static String halves(FaultContext scene) {
        Node leader = scene.cluster().leader();
        List<Node> others = scene.shuffled();
        others.remove(leader);
        int smaller = (others.size() + 1) / 2;
        List<Node> minority = new ArrayList<>(others.subList(0, smaller - 1));
        minority.add(leader);
        List<Node> majority = others.subList(smaller - 1, others.size());
        return cut(scene, () -> separate(scene, minority, majority), () -> scene.awaitNewLeader(leader));
    }

    /**
     * Jepsen's majorities ring: nodes form a circle, and each reaches only the nearest neighbors that give it a
     * majority.
     */
    static String ring(FaultContext scene) {
        List<Node> circle = scene.shuffled();
        return circle.size() == 3 ? bridge(scene, circle) : ring(scene, circle);
    }

    private static String ring(FaultContext scene, List<Node> circle) {
        int size = circle.size();
        int near = size / 4;
        return cut(
                scene,
                () -> {
                    for (int i = 0; i < size; i++) {
                        for (int j = 0; j < size; j++) {
                            int distance = Math.min(Math.floorMod(i - j, size), Math.floorMod(j - i, size));
                            if (distance > near) {
                                network(scene).cut(circle.get(i), circle.get(j));
                            }
                        }
                    }
                },
                () -> "each of " + ProcessFaults.names(circle) + " could reach only its neighbors");
    }

    /**
     * Jepsen's bridge partition, in which two nodes reach only the third. It replaces the ring for three nodes, which
     * are all neighbors. One of the two is the leader, because followers do not communicate and would not notice a
     * partition.
     */
    private static String bridge(FaultContext scene, List<Node> three) {
        Node leader = scene.cluster().leader();
        List<Node> followers = new ArrayList<>(three);
        followers.remove(leader);
        Node apart = followers.get(0);
        return cut(
                scene,
                () -> separate(scene, List.of(leader), List.of(apart)),
                () -> leader.name() + " and " + apart.name() + " could reach only "
                        + followers.get(1).name());
    }

    static String oneWay(FaultContext scene) {
        Node leader = scene.cluster().leader();
        return cut(
                scene,
                () -> scene.cluster().live().stream()
                        .filter(node -> node != leader)
                        .forEach(node -> network(scene).cut(leader, node)),
                () -> scene.awaitNewLeader(leader));
    }

    static String flapping(FaultContext scene) {
        Node victim = scene.cluster().leader();
        List<Node> others = new ArrayList<>(scene.cluster().live());
        others.remove(victim);
        long before = dropped(scene);
        try {
            for (int i = 0; i < FLAPS; i++) {
                separate(scene, List.of(victim), others);
                scene.sleepBetween(100, 1_200);
                network(scene).heal();
                scene.sleepBetween(50, 600);
            }
        } finally {
            network(scene).heal();
        }
        return dropEvidence(scene, before) + ", " + victim.name() + " was isolated " + FLAPS + " times";
    }

    static String lossy(FaultContext scene) {
        return cut(
                scene,
                () -> {
                    for (Node from : scene.cluster().live()) {
                        for (Node to : scene.cluster().live()) {
                            if (from != to) {
                                network(scene).dropPercent(from, to, LOSS_PERCENT);
                            }
                        }
                    }
                },
                () -> {
                    Await.sleep(Duration.ofSeconds(3));
                    return LOSS_PERCENT + " % packet loss";
                });
    }

    private interface Effect {
        String await();
    }

    private static String cut(FaultContext scene, Runnable how, Effect effect) {
        long before = dropped(scene);
        try {
            scene.times().during(how);
            String seen = effect.await();
            scene.sleepBetween(500, 3_500);
            return dropEvidence(scene, before) + ", " + seen;
        } finally {
            network(scene).heal();
        }
    }

    static void separate(FaultContext scene, List<Node> some, List<Node> others) {
        for (Node a : some) {
            for (Node b : others) {
                network(scene).cut(a, b);
                network(scene).cut(b, a);
            }
        }
    }

    private static String dropEvidence(FaultContext scene, long before) {
        long now = dropped(scene);
        if (now == before) {
            throw new IneffectiveFaultException("no packet was dropped: the fault had no effect");
        }
        return (now - before) + " packets dropped";
    }

    static long dropped(FaultContext scene) {
        return scene.cluster().live().stream()
                .mapToLong(network(scene)::dropped)
                .sum();
    }

    static NamespaceNetwork network(FaultContext scene) {
        return scene.cluster()
                .namespaces()
                .orElseThrow(() -> new HarnessException("the nodes are not in network namespaces"));
    }
}
