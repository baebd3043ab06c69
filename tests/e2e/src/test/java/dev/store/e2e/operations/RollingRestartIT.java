package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.EntryStream;
import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a rolling restart under writes, as in an upgrade: each node in turn is stopped with SIGTERM and restarted. */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class RollingRestartIT {
    /**
     * An upper bound that an idle machine stays far below. A write waits for at most one election, and never for a
     * stopped node.
     */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

    @Test
    void everyNodeIsRestartedAndNoWriteFailsOrIsLost(Cluster cluster) {
        try (StoreClient client = StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            Writers writers = new Writers(client, "rolling/");
            writers.start();
            for (Node node : List.copyOf(cluster.nodes())) {
                writers.awaitMore(100);
                assertThat(node.terminate(Await.TIMEOUT)).isZero();
                writers.awaitMore(100);
                node.start();
                cluster.awaitReady(Await.TIMEOUT);
            }
            // It is possible that no node was the leader when it was stopped.
            Node leader = cluster.leader();
            int before = handOvers(leader);
            assertThat(leader.terminate(Await.TIMEOUT)).isZero();
            assertThat(handOvers(leader)).isEqualTo(before + 1);
            writers.awaitMore(100);
            writers.stop();

            System.out.println("longest write while every node is restarted: "
                    + writers.longest().toMillis() + " ms");
            assertThat(writers.failures).isEmpty();
            assertThat(writers.longest()).isLessThan(LONGEST_WAIT);
            assertThat(keys(client)).containsAll(writers.acknowledged);
        }
    }

    private static int handOvers(Node node) {
        return node.logTail(Integer.MAX_VALUE).split("leadership transferred", -1).length - 1;
    }

    private static Set<String> keys(StoreClient client) {
        Set<String> keys = new TreeSet<>();
        try (EntryStream entries = client.kv().stream(Keys.prefix("rolling/"))) {
            entries.forEach(entry -> keys.add(entry.key().utf8()));
        }
        return keys;
    }
}
