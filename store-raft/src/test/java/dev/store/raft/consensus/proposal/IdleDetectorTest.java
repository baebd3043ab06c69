package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link IdleDetector}. */
class IdleDetectorTest {
    private static final long MS = 1_000_000;

    private final IdleDetector idle = new IdleDetector();

    @Test
    void beforeTheFirstEntryThereIsNoNews() {
        assertThat(idle.hasNews()).isFalse();
    }

    @Test
    void itIsTimeToTellWhenNothingFollowedAnEntryForTwoMilliseconds() {
        idle.began(0);
        idle.ended(5 * MS, 5 * MS);
        assertThat(idle.hasNews()).isTrue();
        assertThat(idle.remaining(6 * MS)).isEqualTo(MS);
        assertThat(idle.remaining(7 * MS)).isZero();
    }

    @Test
    void whatWasToldIsNoNews() {
        idle.began(0);
        idle.ended(MS, MS);
        idle.told();
        assertThat(idle.hasNews()).isFalse();
    }

    @Test
    void thatTheNextEntryIsUnderWayIsNoSilence() {
        idle.began(0);
        idle.ended(MS, MS);
        idle.began(2 * MS);
        assertThat(idle.remaining(60 * MS)).isPositive();
    }

    @Test
    void theEndOfAnEntryIsExpectedWhenItTakesAsLongAsTheLastOne() {
        idle.began(0);
        idle.ended(5 * MS, 5 * MS);
        idle.began(10 * MS);
        assertThat(idle.remaining(10 * MS)).isEqualTo(7 * MS);
    }

    @Test
    void anEntryThatEndsAfterItsNewsWasToldIsNewsAgain() {
        idle.began(0);
        idle.began(MS);
        idle.ended(2 * MS, 2 * MS);
        idle.told();
        idle.ended(9 * MS, 8 * MS);
        assertThat(idle.hasNews()).isTrue();
    }
}
