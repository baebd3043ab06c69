package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.jepsen.checker.LivenessChecker;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The context in which a fault is injected.
 *
 * @param cluster the cluster, which is healthy when a fault begins
 * @param random the source of all random choices
 * @param times records when the fault is injected
 */
record FaultContext(Cluster cluster, Random random, FaultTimes times) {
    static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    /** The duration of a fault that the cluster must work around. It is long enough that waiting for its end is a violation. */
    static final Duration LASTING = LivenessChecker.BOUND.plusSeconds(5);

    Node anyFollower() {
        List<Node> followers = cluster.followers();
        return followers.get(random.nextInt(followers.size()));
    }

    Node anyNode() {
        List<Node> live = cluster.live();
        return live.get(random.nextInt(live.size()));
    }

    /** More than half of the live nodes, in random order. */
    List<Node> majority() {
        List<Node> nodes = shuffled();
        return nodes.subList(0, nodes.size() / 2 + 1);
    }

    List<Node> shuffled() {
        List<Node> nodes = new ArrayList<>(cluster.live());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    /** Keeps a fault active by sleeping for a random time in this range. */
    void sleepBetween(int fromMs, int toMs) {
        Await.sleep(Duration.ofMillis(fromMs + random.nextInt(toMs - fromMs)));
    }

    /** Waits until a different node is the leader, and returns a description for the fault log. */
    String awaitNewLeader(Node before) {
        Node now = Await.value(RECOVERY_TIMEOUT, "a leader other than " + before, () -> {
            Node found = cluster.awaitLeader(RECOVERY_TIMEOUT);
            return found == before ? Optional.empty() : Optional.of(found);
        });
        return now.name() + " is the leader instead of " + before.name();
    }

    /** Whether the node responds to a status request. */
    static boolean responds(Node node) {
        try {
            return node.client().status().isInitialized();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
