package dev.store.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.harness.HarnessException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a watcher is not considered caught up before a node has responded to it. */
@Timeout(60)
class WatchProcessTest {
    @Test
    void aWatcherThatNeedsNoEventsIsAwaitedUntilANodeResponds() {
        try (WatchProcess watcher = new WatchProcess("watcher 12", "watch/", 200, () -> {
            throw new HarnessException("no node runs");
        })) {
            assertThatThrownBy(() -> watcher.awaitRevision(29, Duration.ofMillis(200)))
                    .isInstanceOf(HarnessException.class)
                    .hasMessageMatching("(?s).*timed out after.*(cannot connect: .*){2}")
                    .hasMessageContaining("no node runs");
        }
    }
}
