package dev.store.raft.consensus.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** Tests {@link UnresponsivePeers}. */
class UnresponsivePeersTest {
    private static final RaftPeerId MEMBER = RaftPeerId.valueOf("n2");

    private long second;
    private final List<Long> reconnects = new ArrayList<>();
    private final UnresponsivePeers unresponsive = new UnresponsivePeers(
            Duration.ofSeconds(5), () -> Duration.ofSeconds(second).toNanos(), member -> reconnects.add(second));

    @Test
    void anUnresponsiveMemberIsReconnectedWithBoundedBackoff() {
        runUntil(75, now -> "unchanged");

        assertThat(reconnects).containsExactly(5L, 15L, 30L, 50L, 70L);
    }

    @Test
    void aMemberThatMakesSlowProgressKeepsItsConnections() {
        runUntil(75, now -> now / 4);

        assertThat(reconnects).isEmpty();
    }

    @Test
    void timeDuringWhichNothingWasExpectedDoesNotCount() {
        runUntil(4, now -> "unchanged");
        unresponsive.retain(Set.of());
        second = 100;

        runUntil(106, now -> "unchanged");

        assertThat(reconnects).containsExactly(105L);
    }

    private void runUntil(long end, LongFunction<Object> progress) {
        for (; second < end; second++) {
            unresponsive.expecting(MEMBER, progress.apply(second));
        }
    }
}
