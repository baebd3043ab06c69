package dev.store.server.kernel.module;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.node.StoreServer;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests disabled modules and leader-only jobs. */
class ModuleHooksTest {
    private final AtomicInteger leaderRuns = new AtomicInteger();
    private final AtomicInteger ticks = new AtomicInteger();
    private final ServerModule jobs = (context, ports) -> {
        context.everyOnLeader(Duration.ofMillis(10), "leader", leaderRuns::incrementAndGet);
        context.threads().every(Duration.ofMillis(10), "tick", ticks::incrementAndGet);
    };

    @Test
    void leaderRunsTheJob(@TempDir Path directory) throws IOException {
        try (StoreServer node = start(directory, false)) {
            TestCluster.await("the leader job", () -> leaderRuns.get() > 0);
            assertThat(node.replica().isLeader()).isTrue();
        }
    }

    @Test
    void nodeThatIsNotTheLeaderDoesNotRunTheJob(@TempDir Path directory) throws IOException {
        try (StoreServer node = start(directory, true)) {
            TestCluster.await("ten ticks", () -> ticks.get() > 10);
            assertThat(node.replica().isLeader()).isFalse();
            assertThat(leaderRuns).hasValue(0);
        }
    }

    private StoreServer start(Path directory, boolean join) throws IOException {
        Map<String, String> flags = new HashMap<>(Map.of("http.listen", ""));
        flags.put("node.data", directory.toString());
        flags.put("client.listen", "127.0.0.1:" + TestCluster.freePort());
        flags.put("raft.listen", "127.0.0.1:" + TestCluster.freePort());
        flags.put("cluster.join", Boolean.toString(join));
        return TestProduct.start(flags, (reason, cause) -> {}, jobs);
    }
}
