package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests {@link ReplicaStatus}. */
class ReplicaStatusTest {
    private static final long NOW = 1_800_000_000_000L;

    @Test
    void aWriteFromTheFutureIsReportedAsClockSkew() {
        assertThat(ReplicaStatus.clockProblems(NOW + 3_600_000, NOW))
                .singleElement()
                .asString()
                .contains("3600 s ahead");
    }

    @Test
    void clockSkewOfSecondsIsNotReported() {
        assertThat(ReplicaStatus.clockProblems(NOW + 5_000, NOW)).isEmpty();
        assertThat(ReplicaStatus.clockProblems(NOW - 3_600_000, NOW)).isEmpty();
    }
}
