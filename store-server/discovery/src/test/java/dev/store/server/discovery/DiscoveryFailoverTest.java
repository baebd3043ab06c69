package dev.store.server.discovery;

import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_CRITICAL;
import static dev.store.api.v1.HealthStatus.HEALTH_STATUS_PASSING;
import static dev.store.server.testing.DiscoveryCalls.beat;
import static dev.store.server.testing.DiscoveryCalls.ephemeral;
import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.ids;
import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.ref;
import static dev.store.server.testing.DiscoveryCalls.register;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ResolveResponse;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that leader changes and restarts do not affect registered services. */
@Timeout(180)
@Order(1) // Its long waits would otherwise come last.
@Tag("slow")
class DiscoveryFailoverTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.withNamespacePerTest(3);

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = SHARED.get();
    }

    @Test
    void noInstanceIsLostOrTurnsCriticalWhenTheLeaderGoesAndWhenAllRestart() throws IOException {
        for (int i = 0; i < 20; i++) {
            register(cluster.node(i % 3), ephemeral("s", "h", "e" + i, 60_000));
            register(cluster.node(i % 3), persistent("s", "h", "p" + i));
        }
        List<String> all = ids(every(cluster.node(0), "s"));
        assertThat(all).hasSize(40);

        Node leader = cluster.leader();
        leader.stop();
        Node survivor = cluster.follower();
        TestCluster.await("a new leader", () -> healthy(survivor).equals(all));
        cluster.restart(leader);
        cluster.awaitReady();
        assertThat(healthy(leader)).isEqualTo(all);

        for (Node node : cluster.nodes()) {
            node.stop();
        }
        for (Node node : cluster.nodes()) {
            cluster.restart(node);
        }
        cluster.awaitReady();
        for (Node node : cluster.nodes()) {
            assertThat(healthy(node)).isEqualTo(all);
        }
        assertThat(beat(cluster.node(1), ref("s", "h", "e1")))
                .containsExactly(HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE);
    }

    private static List<String> healthy(Node node) {
        try {
            ResolveResponse found = every(node, "s");
            assertThat(found.getInstancesList())
                    .extracting(InstanceState::getStatus)
                    .containsOnly(HEALTH_STATUS_PASSING);
            return ids(found);
        } catch (io.grpc.StatusRuntimeException e) {
            return List.of();
        }
    }

    @Test
    void timeOfAnOutageSurvivesARestartAndRemovalIsNeverEarly() throws IOException {
        register(cluster.node(0), persistent("s", "h", "stays"));
        register(cluster.node(0), ephemeral("s", "h", "gone", 1_000).setDeregisterAfterMs(4_000));
        TestCluster.await("critical", () -> state("gone") == HEALTH_STATUS_CRITICAL.getNumber());
        TestCluster.await(
                "the expiry time is recorded",
                () -> every(cluster.leader(), "s").getInstances(0).getSinceMs() > 0
                        && cluster.leader().server() != null);
        long since = every(cluster.leader(), "s").getInstances(0).getSinceMs();
        Node leader = cluster.leader();
        TestCluster.await(
                "the expiry record on all members",
                () -> cluster.nodes().stream()
                        .allMatch(node -> every(node, "s").getInstances(0).getSinceMs() == since));
        long stoppedAt = System.nanoTime();
        leader.stop();
        TestCluster.await("another leader", () -> {
            try {
                return every(cluster.follower(), "s").getInstancesCount() > 0;
            } catch (io.grpc.StatusRuntimeException e) {
                return false;
            }
        });

        TestCluster.await("removed", () -> ids(every(cluster.leader(), "s")).equals(List.of("h/stays")));
        // The new leader's clock starts with its term, so the full delay elapses again after the leader change.
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stoppedAt)).isGreaterThan(3_900);
        cluster.restart(leader);
        cluster.awaitReady();
        assertThat(ids(every(leader, "s"))).containsExactly("h/stays");
    }

    private int state(String id) {
        return every(cluster.node(0), "s").getInstancesList().stream()
                .filter(state -> state.getInstance().getId().equals(id))
                .mapToInt(InstanceState::getStatusValue)
                .findFirst()
                .orElse(0);
    }

    @Test
    void massFailureRemovesNoInstanceWhileTheServiceIsProtected() {
        // Long enough to register the last instance before the first one expires.
        long timeToLiveMs = 6_000;
        for (int i = 0; i < 4; i++) {
            register(cluster.node(0), ephemeral("s", "h", "" + i, timeToLiveMs).setDeregisterAfterMs(1_000));
        }
        // One heartbeat makes them expire together. An instance that fails a second before the others is rightly
        // removed.
        beat(cluster.node(0), ref("s", "h", "0"), ref("s", "h", "1"), ref("s", "h", "2"), ref("s", "h", "3"));
        register(cluster.node(0), ephemeral("control", "h", "1", timeToLiveMs).setDeregisterAfterMs(1_500));
        register(cluster.node(0), persistent("control", "h", "2"));

        TestCluster.await("protected", () -> every(cluster.node(0), "s").getProtected());
        // The control instance has a longer delay. Once it is removed, the others are overdue too.
        TestCluster.await(
                "the control removed",
                () -> ids(every(cluster.node(0), "control")).equals(List.of("h/2")));

        assertThat(every(cluster.node(0), "s").getInstancesList())
                .hasSize(4)
                .extracting(InstanceState::getStatus)
                .containsOnly(HEALTH_STATUS_CRITICAL);
        beat(cluster.node(1), ref("s", "h", "0"), ref("s", "h", "1"));
        assertThat(every(cluster.node(1), "s").getProtected()).isFalse();
    }
}
