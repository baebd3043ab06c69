package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link Status}. */
class StatusTest {
    private static final long NOW = 1_800_000_000_000L;

    @Test
    void aChangeFromTheFutureIsAProblemOfSomeClock() {
        assertThat(Status.clockProblems(NOW + 3_600_000, NOW))
                .singleElement()
                .asString()
                .contains("3600 s ahead");
    }

    @Test
    void clocksThatDifferBySecondsAreNone() {
        assertThat(Status.clockProblems(NOW + 5_000, NOW)).isEmpty();
        assertThat(Status.clockProblems(NOW - 3_600_000, NOW)).isEmpty();
    }
}
