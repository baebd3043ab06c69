package dev.store.server.keys.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.HeldLock;
import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Tests that followers of an idle cluster learn of the last commit without waiting for the next heartbeat. */
class IdleClusterTest {
    /** Heartbeats are 20 s apart. */
    private static final Map<String, String> RARE_HEARTBEATS = Map.of(
            "raft.election-timeout-min", "40s", "raft.election-timeout-max", "50s", "peer.propose-timeout", "60s");

    private static final int ROUNDS = 20;

    @TempDir
    Path directory;

    @Test
    @Timeout(120) // Each wait for a heartbeat would take 10 s on average.
    void noReadAndNoHandOverOfALockWaitsForAHeartbeat() throws IOException {
        try (TestCluster cluster = TestCluster.launch(directory, 3, RARE_HEARTBEATS)) {
            electFirstLeader(cluster);
            // A founder that started after the election waits for the leader's next retry, up to 15 s.
            TestCluster.await(
                    "every member knows the leader",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.server().replica().info().leader() != null));
            cluster.awaitReady();
            List<StoreClient> members = new ArrayList<>();
            for (Node node : cluster.nodes()) {
                members.add(StoreClient.builder()
                        .endpoints(node.clientEndpoint())
                        .timeout(Duration.ofMinutes(1))
                        .build());
            }
            HeldLock held = members.get(0).locks().lock("lock").join();
            for (int i = 1; i <= ROUNDS; i++) {
                StoreClient next = members.get(i % members.size());
                CompletableFuture<HeldLock> waiting = next.locks().lock("lock");
                members.get(0).kv().put("k", "v" + i).join();
                for (StoreClient member : members) {
                    assertThat(member.kv().get("k").join().utf8()).contains("v" + i);
                }
                held.unlock().join();
                held = waiting.join();
            }
            members.forEach(StoreClient::close);
        }
    }

    /** After a split vote, the next election would be 40 s away. So one member's timer fires each second, as it does by default. */
    private static void electFirstLeader(TestCluster cluster) {
        List<RaftServer.Division> members = cluster.nodes().stream()
                .map(node -> RatisInternals.call(node.server().replica(), "core"))
                .map(core -> ((RaftPort) RatisInternals.read(core, core.getClass(), "raft")).division())
                .toList();
        long start = System.nanoTime();
        AtomicLong fired = new AtomicLong();
        TestCluster.await("the first election", () -> {
            if (members.stream().anyMatch(member -> member.getInfo().isLeader())) {
                return members.stream().anyMatch(member -> member.getInfo().isLeaderReady());
            }
            long second = Duration.ofNanos(System.nanoTime() - start).toSeconds();
            if (fired.getAndSet(second) < second
                    && members.stream().noneMatch(member -> member.getInfo().isCandidate())) {
                fireElectionTimer(members.get((int) (second % members.size())));
            }
            return false;
        });
    }

    /** Does what a follower's election timer does when it expires: it starts a pre-vote. */
    private static void fireElectionTimer(RaftServer.Division member) {
        synchronized (member) {
            if (member.getInfo().isFollower() && member.getInfo().getLeaderId() == null) {
                ReflectionSupport.invokeMethod(
                        ReflectionSupport.findMethod(member.getClass(), "changeToCandidate", boolean.class)
                                .orElseThrow(),
                        member,
                        false);
            }
        }
    }
}
