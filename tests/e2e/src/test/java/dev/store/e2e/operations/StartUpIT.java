package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Node;
import dev.store.harness.PreparedState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures how long a stopped cluster takes to elect a leader when all nodes start together with the default memory.
 * The test prints the times. {@code store.state-keys} sets the number of keys, and {@code store.rounds} the number of
 * starts.
 */
@Tag("long")
@Timeout(1_800)
class StartUpIT {
    private static final int KEYS = Integer.getInteger("store.state-keys", 100_000);
    private static final int ROUNDS = Integer.getInteger("store.rounds", 1);

    @Test
    void nodesThatStartTogetherElectALeaderAndKeepTheirData() {
        PreparedState state = PreparedState.of(PreparedState.root(), 3, KEYS, 100L * KEYS, System.out);
        try (Cluster cluster =
                Cluster.start(new ClusterSpec(3, Map.of(), false, false, false, false, List.of(), state))) {
            long revision = cluster.revision();
            for (int round = 1; round <= ROUNDS; round++) {
                long term = term(cluster.leader());
                cluster.nodes()
                        .forEach(node ->
                                assertThat(node.terminate(Await.TIMEOUT)).isZero());

                long start = System.nanoTime();
                cluster.nodes().forEach(Node::start);
                Node leader = cluster.awaitLeader(Await.TIMEOUT);
                double seconds = (System.nanoTime() - start) / 1e9;

                System.out.printf(
                        "%d keys, three nodes started together: a leader after %.1f s, %d terms later%n",
                        KEYS, seconds, term(leader) - term);
                cluster.awaitReady(Await.TIMEOUT);
                assertThat(cluster.revision()).isEqualTo(revision);
            }
        }
    }

    private static long term(Node node) {
        return node.client().status().getHeader().getRaftTerm();
    }
}
