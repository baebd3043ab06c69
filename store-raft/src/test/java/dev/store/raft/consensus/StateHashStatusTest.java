package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.StatusResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a status reports the state hash together with its applied index. */
@Timeout(90)
class StateHashStatusTest {
    @Test
    void theStateHashInAStatusBelongsToItsAppliedIndex(@TempDir Path directory) {
        try (Cluster cluster = new Cluster(directory)) {
            cluster.stored = true;
            String member = cluster.start(1).leader();
            cluster.putWithRetries(member, "k", "first");
            Map<Long, Long> hashes = new HashMap<>();

            CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 200; i++) {
                    cluster.put(member, "k", "v" + i);
                }
            });
            while (!writes.isDone()) {
                StatusResponse status =
                        Cluster.get(cluster.replica(member).localCalls().status());
                long hash = status.getStorage().getStateHash();
                assertThat(hashes.computeIfAbsent(status.getLog().getAppliedIndex(), index -> hash))
                        .isEqualTo(hash);
            }

            writes.join();
            assertThat(hashes).hasSizeGreaterThan(1);
        }
    }
}
