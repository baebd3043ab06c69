package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimestampsTest {
    private long appliedMs;
    private final Timestamps timestamps = new Timestamps(() -> appliedMs);

    @Test
    void timestampsNeverDecrease() {
        appliedMs = 100;

        assertThat(timestamps.next(50)).isEqualTo(100);
        assertThat(timestamps.next(200)).isEqualTo(200);
        assertThat(timestamps.next(150)).isEqualTo(200);
    }

    @Test
    void ownTimestampsAreNotIndependent() {
        appliedMs = 100;
        assertThat(timestamps.independentMs()).isEqualTo(100);

        appliedMs = timestamps.next(9_000);
        appliedMs = timestamps.next(9_001);

        assertThat(timestamps.independentMs()).isEqualTo(100);
    }

    @Test
    void aLaterLeaderCountsOnlyOnceItsOwnClockHasPassedTheInheritedTimestamp() {
        appliedMs = 100;
        long ahead = timestamps.next(9_000);
        Timestamps successor = new Timestamps(() -> ahead);

        appliedMs = successor.next(200);
        assertThat(timestamps.independentMs()).isEqualTo(100);

        appliedMs = successor.next(9_500);
        assertThat(timestamps.independentMs()).isEqualTo(9_500);
        appliedMs = timestamps.next(20_000);
        assertThat(timestamps.independentMs()).isEqualTo(9_500);
    }

    @Test
    void aFirstEntryThatWasNeverCommittedDoesNotCount() {
        timestamps.next(9_000);
        assertThat(timestamps.independentMs()).isZero();

        appliedMs = 100;
        appliedMs = timestamps.next(9_001);

        assertThat(timestamps.independentMs()).isEqualTo(100);
    }

    @Test
    void aNewClusterCountsFromItsFirstEntry() {
        assertThat(timestamps.independentMs()).isZero();

        appliedMs = timestamps.next(100);
        appliedMs = timestamps.next(9_000);

        assertThat(timestamps.independentMs()).isEqualTo(100);
    }
}
