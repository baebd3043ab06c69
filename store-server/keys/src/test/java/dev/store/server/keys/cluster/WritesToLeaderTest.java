package dev.store.server.keys.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.client.StoreClientBuilder;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests which member the Java client sends its writes to. */
@Timeout(120)
@Tag("slow")
class WritesToLeaderTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.of(3);

    private TestCluster cluster;

    @BeforeEach
    void connect() {
        cluster = SHARED.get();
    }

    @Test
    void aClientThatWritesOftenFollowsTheLeader() {
        try (StoreClient store = client(cluster.nodes()).build()) {
            awaitLeader(store);
            cluster.handLeadershipTo(cluster.follower());
            awaitLeader(store);
        }
    }

    @Test
    void aClientThatKnowsOnlyFollowersKeepsWriting() {
        List<TestCluster.Node> followers = followers();
        try (StoreClient store = client(followers).build()) {
            assertThat(membersOfWrites(store, 40))
                    .isSubsetOf(followers.stream().map(WritesToLeaderTest::id).toList());
        }
    }

    @Test
    void aClientWithOrderedEndpointsStaysAtTheFirst() {
        TestCluster.Node follower = cluster.follower();
        try (StoreClient store =
                client(List.of(follower, cluster.leader())).inOrder().build()) {
            assertThat(membersOfWrites(store, 40)).containsExactly(id(follower));
        }
    }

    @Test
    void aClientThatWatchesKeysStaysAtItsMember() {
        try (StoreClient store = client(followers()).build()) {
            store.watch().key("key").start(events -> {});

            assertThat(membersOfWrites(store, 40)).hasSize(1);
        }
    }

    private void awaitLeader(StoreClient store) {
        TestCluster.await(
                "ten writes in a row at the leader",
                () -> membersOfWrites(store, 10).equals(Set.of(id(cluster.leader()))));
    }

    private List<TestCluster.Node> followers() {
        TestCluster.Node leader = cluster.leader();
        return cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    private static StoreClientBuilder client(List<TestCluster.Node> nodes) {
        return StoreClient.builder()
                .endpoints(nodes.stream().map(TestCluster.Node::clientEndpoint).toList())
                .timeout(Duration.ofSeconds(60));
    }

    private static Set<Long> membersOfWrites(StoreClient store, int writes) {
        Set<Long> members = new HashSet<>();
        for (int i = 0; i < writes; i++) {
            members.add(store.kv().put("key", "value").join().header().memberId());
        }
        return members;
    }

    private static long id(TestCluster.Node node) {
        return node.maintenance()
                .status(StatusRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
    }
}
