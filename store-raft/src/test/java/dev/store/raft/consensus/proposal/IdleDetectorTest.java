package dev.store.raft.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link IdleDetector}. */
class IdleDetectorTest {
    private static final long MS = 1_000_000;

    private final IdleDetector idle = new IdleDetector();

    @Test
    void noNotificationIsPendingBeforeTheFirstEntry() {
        assertThat(idle.isNotificationPending()).isFalse();
    }

    @Test
    void aNotificationIsDueTwoMillisecondsAfterTheLastEntry() {
        idle.began(0);
        idle.completed(5 * MS, 5 * MS);
        assertThat(idle.isNotificationPending()).isTrue();
        assertThat(idle.remaining(6 * MS)).isEqualTo(MS);
        assertThat(idle.remaining(7 * MS)).isZero();
    }

    @Test
    void aNotificationIsNotRepeated() {
        idle.began(0);
        idle.completed(MS, MS);
        idle.notified();
        assertThat(idle.isNotificationPending()).isFalse();
    }

    @Test
    void anEntryInFlightIsNotIdleTime() {
        idle.began(0);
        idle.completed(MS, MS);
        idle.began(2 * MS);
        assertThat(idle.remaining(60 * MS)).isPositive();
    }

    @Test
    void anEntryIsExpectedToTakeAsLongAsTheLastOne() {
        idle.began(0);
        idle.completed(5 * MS, 5 * MS);
        idle.began(10 * MS);
        assertThat(idle.remaining(10 * MS)).isEqualTo(7 * MS);
    }

    @Test
    void anEntryThatCompletesAfterANotificationNeedsAnother() {
        idle.began(0);
        idle.began(MS);
        idle.completed(2 * MS, 2 * MS);
        idle.notified();
        idle.completed(9 * MS, 8 * MS);
        assertThat(idle.isNotificationPending()).isTrue();
    }
}
