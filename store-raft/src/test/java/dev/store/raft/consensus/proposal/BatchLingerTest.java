package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link BatchLinger}. */
class BatchLingerTest {
    private static final long TOOK = 2_000_000;
    private static final long NOW = 5_000_000_000L;

    private final BatchLinger pacing = new BatchLinger();

    @Test
    void theFirstEntryDoesNotWait() {
        assertThat(pacing.remaining(1, NOW)).isNotPositive();
    }

    @Test
    void aLoneClientNeverWaits() {
        pacing.completed(1, 0, NOW, TOOK);
        assertThat(pacing.remaining(1, NOW + 1)).isNotPositive();
    }

    @Test
    void alternatingClientsAreMergedIntoOneBatch() {
        pacing.completed(4, 4, NOW, TOOK);
        assertThat(pacing.targetCommands()).isEqualTo(6);
        assertThat(pacing.remaining(4, NOW + 1)).isPositive();
        assertThat(pacing.remaining(6, NOW + 1)).isNotPositive();
    }

    @Test
    void idleClientsDelayOthersByOnlyAFractionOfAnEntry() {
        pacing.completed(4, 4, NOW, TOOK);
        long most = TOOK / BatchLinger.SHARE;
        assertThat(pacing.remaining(4, NOW + most - 1)).isEqualTo(1);
        assertThat(pacing.remaining(4, NOW + most)).isNotPositive();
    }

    @Test
    void anEntryThatTookVeryLongIsNoReasonToWaitLong() {
        pacing.completed(500, 500, NOW, 60_000_000_000L);
        assertThat(pacing.remaining(500, NOW + BatchLinger.MAX_NANOS)).isNotPositive();
    }
}
