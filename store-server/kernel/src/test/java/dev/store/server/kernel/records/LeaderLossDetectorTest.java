package dev.store.server.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that streams are closed after a member loses contact with the leader. */
class LeaderLossDetectorTest {
    private final AtomicBoolean leader = new AtomicBoolean(true);
    private final AtomicBoolean leftBehind = new AtomicBoolean();
    private final AtomicLong nanos = new AtomicLong(-5);
    private final List<StoreException> ended = new ArrayList<>();
    private final LeaderLossDetector detector =
            new LeaderLossDetector(leader::get, leftBehind::get, nanos::get, ended::add);

    private void seconds(int count) {
        for (int i = 0; i < count; i++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            detector.run();
        }
    }

    @Test
    void streamsCloseOnlyAfterTenSecondsWithoutALeader() {
        seconds(60);
        leader.set(false);
        seconds(9);
        leader.set(true);
        seconds(1);
        leader.set(false);
        seconds(9);
        assertThat(ended).isEmpty();

        seconds(1);
        assertThat(ended)
                .singleElement()
                .satisfies(error -> assertThat(error.code()).isEqualTo(ErrorCode.NOT_READY));

        // Streams that were opened in the meantime get the same period.
        seconds(9);
        assertThat(ended).hasSize(1);
        seconds(1);
        assertThat(ended).hasSize(2);
    }

    @Test
    void streamsCloseAtOnceOnAMemberThatHearsTheLeaderButIsLeftBehind() {
        leftBehind.set(true);
        seconds(1);
        leftBehind.set(false);
        seconds(20);

        assertThat(ended).extracting(StoreException::code).containsExactly(ErrorCode.NOT_READY);
    }

    @Test
    void streamsGetTheWholePeriodAfterTheMemberWasLeftBehind() {
        leftBehind.set(true);
        seconds(20);
        ended.clear();
        leftBehind.set(false);
        leader.set(false);
        seconds(9);

        assertThat(ended).isEmpty();
    }
}
