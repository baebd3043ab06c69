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
}
