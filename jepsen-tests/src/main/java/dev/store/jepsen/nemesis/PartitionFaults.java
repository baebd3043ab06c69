package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.NamespaceNetwork;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Network partitions and packet loss. The count of dropped packets is the evidence that a fault took effect. */
final class PartitionFaults {
    private static final int FLAPS = 8;
    private static final int LOSS_PERCENT = 20;

    /** The least time that a member stays cut off once the others have a leader. A session of 4 s expires sooner. */
    private static final Duration CUT_OFF = Duration.ofSeconds(10);

    private PartitionFaults() {}

    static String leader(FaultContext context) {
        Node leader = context.cluster().leader();
        List<Node> others = new ArrayList<>(context.cluster().live());
        others.remove(leader);
        return cut(context, () -> separate(context, List.of(leader), others), () -> context.awaitNewLeader(leader));
    }

    static String one(FaultContext context) {
        Node victim = context.anyNode();
        List<Node> others = new ArrayList<>(context.cluster().live());
        others.remove(victim);
        return cut(context, () -> separate(context, List.of(victim), others), () -> victim.name() + " was isolated");
    }

    static String cutOffLeader(FaultContext context) {
        Node leader = context.cluster().leader();
        return cutOff(context, leader, () -> context.awaitNewLeader(leader));
    }

    static String cutOffFollower(FaultContext context) {
        Node follower = context.anyFollower();
        return cutOff(context, follower, () -> follower.name() + " was isolated");
    }

    private static String cutOff(FaultContext context, Node victim, Effect effect) {
        List<Node> others = new ArrayList<>(context.cluster().live());
        others.remove(victim);
        return cut(context, () -> separate(context, List.of(victim), others), () -> {
            String seen = effect.await();
            Await.sleep(CUT_OFF);
            return seen;
        });
    }

    static String halves(FaultContext context) {
        Node leader = context.cluster().leader();
        List<Node> others = context.shuffled();
        others.remove(leader);
        int smaller = (others.size() + 1) / 2;
        List<Node> minority = new ArrayList<>(others.subList(0, smaller - 1));
        minority.add(leader);
        List<Node> majority = others.subList(smaller - 1, others.size());
        return cut(context, () -> separate(context, minority, majority), () -> context.awaitNewLeader(leader));
    }

    /**
     * Jepsen's majorities ring: nodes form a circle, and each reaches only the nearest neighbors that give it a
     * majority.
     */
    static String ring(FaultContext context) {
        List<Node> circle = context.shuffled();
        return circle.size() == 3 ? bridge(context, circle) : ring(context, circle);
    }

    private static String ring(FaultContext context, List<Node> circle) {
        int size = circle.size();
        int near = size / 4;
        return cut(
                context,
                () -> {
                    for (int i = 0; i < size; i++) {
                        for (int j = 0; j < size; j++) {
                            int distance = Math.min(Math.floorMod(i - j, size), Math.floorMod(j - i, size));
                            if (distance > near) {
                                network(context).cut(circle.get(i), circle.get(j));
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
    private static String bridge(FaultContext context, List<Node> three) {
        Node leader = context.cluster().leader();
        List<Node> followers = new ArrayList<>(three);
        followers.remove(leader);
        Node apart = followers.get(0);
        return cut(
                context,
                () -> separate(context, List.of(leader), List.of(apart)),
                () -> leader.name() + " and " + apart.name() + " could reach only "
                        + followers.get(1).name());
    }

    static String oneWay(FaultContext context) {
        Node leader = context.cluster().leader();
        return cut(
                context,
                () -> context.cluster().live().stream()
                        .filter(node -> node != leader)
                        .forEach(node -> network(context).cut(leader, node)),
                () -> context.awaitNewLeader(leader));
    }

    static String flapping(FaultContext context) {
        Node victim = context.cluster().leader();
        List<Node> others = new ArrayList<>(context.cluster().live());
        others.remove(victim);
        long before = dropped(context);
        try {
            for (int i = 0; i < FLAPS; i++) {
                separate(context, List.of(victim), others);
                context.sleepBetween(100, 1_200);
                network(context).heal();
                context.sleepBetween(50, 600);
            }
        } finally {
            network(context).heal();
        }
        return dropEvidence(context, before) + ", " + victim.name() + " was isolated " + FLAPS + " times";
    }

    static String lossy(FaultContext context) {
        return cut(
                context,
                () -> {
                    for (Node from : context.cluster().live()) {
                        for (Node to : context.cluster().live()) {
                            if (from != to) {
                                network(context).dropPercent(from, to, LOSS_PERCENT);
                            }
                        }
                    }
                },
                () -> {
                    Await.sleep(Duration.ofSeconds(3));
                    return LOSS_PERCENT + " % packet loss";
                });
    }

    interface Effect {
        String await();
    }

    static String cut(FaultContext context, Runnable how, Effect effect) {
        long before = dropped(context);
        try {
            context.times().during(how);
            String seen = effect.await();
            context.sleepBetween(500, 3_500);
            return dropEvidence(context, before) + ", " + seen;
        } finally {
            network(context).heal();
        }
    }

    static void separate(FaultContext context, List<Node> some, List<Node> others) {
        for (Node a : some) {
            for (Node b : others) {
                network(context).cut(a, b);
                network(context).cut(b, a);
            }
        }
    }

    private static String dropEvidence(FaultContext context, long before) {
        long now = dropped(context);
        if (now == before) {
            throw new IneffectiveFaultException("no packet was dropped: the fault had no effect");
        }
        return (now - before) + " packets dropped";
    }

    static long dropped(FaultContext context) {
        return context.cluster().live().stream()
                .mapToLong(network(context)::dropped)
                .sum();
    }

    static NamespaceNetwork network(FaultContext context) {
        return context.cluster()
                .namespaces()
                .orElseThrow(() -> new HarnessException("the nodes are not in network namespaces"));
    }
}
