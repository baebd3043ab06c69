package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.locks.HeldLock;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that followers of an idle cluster learn of the last commit without waiting for the next heartbeat. */
class IdleClusterTest {
    /** Heartbeats are 20 s apart. */
    private static final Map<String, String> RARE_HEARTBEATS = Map.of(
            "raft.election-timeout-min", "40s", "raft.election-timeout-max", "50s", "peer.propose-timeout", "60s");

    private static final int ROUNDS = 20;
    private static final int START_ATTEMPTS = 4;

    @TempDir
    Path directory;

    private TestCluster started;

    /**
     * After a split vote in the first election, the next election is 40 s away. Starting a new cluster is faster than
     * waiting.
     */
    @BeforeEach
    void start() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                started = TestCluster.start(directory.resolve("attempt-" + attempt), 3, RARE_HEARTBEATS);
                return;
            } catch (AssertionError noLeader) {
                if (attempt == START_ATTEMPTS) {
                    throw noLeader;
                }
            }
        }
    }

    @Test
    @Timeout(120) // Each wait for a heartbeat would take 10 s on average.
    void noReadAndNoHandOverOfALockWaitsForAHeartbeat() {
        try (TestCluster cluster = started) {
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
}
