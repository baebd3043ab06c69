package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.ratis.log.LogMemory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests {@link BatchLinger}. */
class BatchLingerTest {
    private static final long TOOK = 2_000_000;
    private static final long NOW = 5_000_000_000L;

    private final BatchLinger linger = new BatchLinger();

    @Test
    void evenASingleClientWaitsWhileAFollowerIsAboutToLoseTheLog() {
        LogMemory memory = new LogMemory(128 << 20);
        FollowerLogNeeds needs = new FollowerLogNeeds();
        BatchLinger saver = new BatchLinger();
        needs.add(() -> 1_000);
        assertThat(LongStream.of(40_000, 70_000, 200_000).map(lastIndex -> {
                    saver.saveEntries(needs.nearLimit(lastIndex, memory));
                    saver.completed(1, 0, 0, 500_000);
                    return saver.remaining(1, 0);
                }))
                .containsExactly(0L, 20_000_000L, 0L);
    }

    @Test
    void theFirstEntryDoesNotWait() {
        assertThat(linger.remaining(1, NOW)).isNotPositive();
    }

    @Test
    void aLoneClientNeverWaits() {
        linger.completed(1, 0, NOW, TOOK);
        assertThat(linger.remaining(1, NOW + 1)).isNotPositive();
    }

    @Test
    void alternatingClientsAreMergedIntoOneBatch() {
        linger.completed(4, 4, NOW, TOOK);
        assertThat(linger.targetCommands()).isEqualTo(6);
        assertThat(linger.remaining(4, NOW + 1)).isPositive();
        assertThat(linger.remaining(6, NOW + 1)).isNotPositive();
    }

    @Test
    void idleClientsDelayOthersByOnlyAFractionOfAnEntry() {
        linger.completed(4, 4, NOW, TOOK);
        long most = TOOK / BatchLinger.SHARE;
        assertThat(linger.remaining(4, NOW + most - 1)).isEqualTo(1);
        assertThat(linger.remaining(4, NOW + most)).isNotPositive();
    }

    @Test
    void anEntryThatTookVeryLongIsNoReasonToWaitLong() {
        linger.completed(500, 500, NOW, 60_000_000_000L);
        assertThat(linger.remaining(500, NOW + BatchLinger.MAX_NANOS)).isNotPositive();
    }
}
