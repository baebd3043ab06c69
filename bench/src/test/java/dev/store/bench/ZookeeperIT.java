package dev.store.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.zookeeper.IdleSessions;
import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the sessions of {@code bench zookeeper} survive a failover, and that they notice their expiry. */
@Timeout(900)
@Tag("long")
class ZookeeperIT {
    private static final int SESSIONS = 30;

    @Test
    void idleSessionsKeepTheirZnodesAndWatchesWhenTheLeaderIsKilled() {
        try (LocalCluster cluster = LocalCluster.startForZookeeperClients(Checkout.find(), 3);
                IdleSessions sessions = new IdleSessions(cluster.endpoints(), SESSIONS, Duration.ofSeconds(40))) {
            assertThat(sessions.open()).isEqualTo(SESSIONS);

            cluster.kill(cluster.leader());
            IdleSessions.Change change =
                    sessions.changeWatchedNode(cluster.endpoints().get(cluster.leader()));

            assertThat(change.notified()).isEqualTo(SESSIONS);
            assertThat(change.ephemeralNodes()).isEqualTo(SESSIONS);
            assertThat(sessions.expired()).isZero();
        }
    }

    @Test
    void theSessionsOfAPausedNodeAreCountedAsExpired() {
        try (LocalCluster cluster = LocalCluster.startForZookeeperClients(Checkout.find(), 3)) {
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            long pid = cluster.pids().get(follower);
            try (IdleSessions sessions = new IdleSessions(
                    cluster.endpoints().subList(follower, follower + 1), SESSIONS, Duration.ofSeconds(4))) {
                sessions.open();

                ChildProcesses.signal(pid, "STOP");
                Await.sleep(Duration.ofSeconds(20));
                ChildProcesses.signal(pid, "CONT");

                Await.until(Await.TIMEOUT, "the expiry of all sessions", () -> sessions.expired() == SESSIONS);
                IdleSessions.Change change =
                        sessions.changeWatchedNode(cluster.endpoints().get(leader));
                assertThat(change.notified()).isZero();
                assertThat(change.ephemeralNodes()).isZero();
            }
        }
    }
}
