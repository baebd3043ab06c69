package dev.store.server.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedClockTest {
    @Test
    void aLeaderDoesNotTrustWhatItStampedBeforeTheFirstReading(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            TestCluster.Node node = cluster.node(0);
            long beforeMs = System.currentTimeMillis();
            write(node);
            node.stop();
            cluster.restart(node);
            cluster.awaitReady();
            node.advanceClock(Duration.ofDays(30));
            write(node);

            assertThat(new TrustedClock(node.server().replica()).advance(0))
                    .isBetween(beforeMs, System.currentTimeMillis());
        }
    }

    private static void write(TestCluster.Node node) {
        try (StoreClient client = node.connect()) {
            client.kv().put("k", "v").join();
        }
    }
}
