package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a leader that hangs. Its connections stay open, so the callers that wait for it get no error. */
@Timeout(1_800)
class HungLeaderIT {
    /** Much longer than an election on a busy machine. */
    private static final Duration TTL = Duration.ofSeconds(20);

    /**
     * With these long timeouts, a member that kept waiting for the hung leader instead of switching to the new one
     * would fail the test.
     */
    private static final Map<String, String> LONG_TIMEOUTS =
            Map.of("peer.read-timeout", "5m", "peer.propose-timeout", "5m");

    @Test
    void livingOwnersKeepTheirLocksWhicheverMemberTheyTalkTo() {
        try (Cluster cluster = Cluster.start(3, LONG_TIMEOUTS)) {
            List<StoreClient> owners =
                    orders(cluster.nodes()).stream().map(HungLeaderIT::connect).toList();
            List<HeldLock> locks = new ArrayList<>();
            for (StoreClient owner : owners) {
                locks.add(owner.locks()
                        .lock(LockSpec.exclusive("job-" + locks.size()).ttl(TTL))
                        .join());
            }

            Node hung = cluster.leader();
            hung.pause();
            // Some of these writes wait at the hung leader, and others at a member that has forwarded them to it.
            List<CompletableFuture<?>> writes = new ArrayList<>();
            owners.forEach(owner -> writes.add(owner.kv().put("written/" + writes.size(), "v")));
            assertThat(cluster.awaitLeader(Await.TIMEOUT)).isNotSameAs(hung);
            writes.forEach(CompletableFuture::join);
            Await.sleep(TTL.plusSeconds(2));
            hung.resume();
            cluster.awaitReady(Await.TIMEOUT);

            assertThat(locks).noneMatch(lock -> lock.lost().isDone());
            locks.forEach(lock -> lock.unlock().join());
            owners.forEach(StoreClient::close);
        }
    }

    @Test
    void aPausedLeaderWithoutARivalKeepsLeadingWhenItResumes() {
        try (Cluster cluster = Cluster.start(1, Map.of())) {
            Node node = cluster.awaitLeader(Await.TIMEOUT);
            long term = node.client().status().getHeader().getRaftTerm();

            node.pause();
            Await.sleep(Duration.ofSeconds(4));
            node.resume();
            Await.sleep(Duration.ofSeconds(1));
            try (StoreClient client = connect(List.of(node))) {
                client.kv().put("after", "v").join();
            }

            assertThat(node.client().status().getHeader().getRaftTerm()).isEqualTo(term);
        }
    }

    private static StoreClient connect(List<Node> order) {
        return StoreClient.builder()
                .endpoints(order.stream().map(Node::clientEndpoint).toList())
                .inOrder()
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    /** Returns every order in which a client can try three members. */
    private static List<List<Node>> orders(List<Node> nodes) {
        return nodes.stream()
                .flatMap(first -> nodes.stream()
                        .filter(second -> second != first)
                        .flatMap(second -> Stream.of(List.of(
                                first,
                                second,
                                nodes.stream()
                                        .filter(third -> third != first && third != second)
                                        .findFirst()
                                        .orElseThrow()))))
                .toList();
    }
}
