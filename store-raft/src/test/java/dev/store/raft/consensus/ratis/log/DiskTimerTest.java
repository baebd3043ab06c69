package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the measurements of disk operations. */
class DiskTimerTest {

    private final AtomicLong millis = new AtomicLong(-7);
    private final DiskTimer timer = new DiskTimer(() -> millis.get() * 1_000_000);

    @Test
    void oneLongOperationChangesTheHistogramButNotTheMedian() {
        for (long took : new long[] {0, 3, 3, 3, 100_000}) {
            var operation = timer.time();
            millis.addAndGet(took);
            assertThat(timer.pendingMillis()).isEqualTo(took);
            operation.stop();
        }

        assertThat(timer.pendingMillis()).isZero();
        assertThat(timer.lastMillis()).isEqualTo(100_000);
        assertThat(timer.medianMillis()).isEqualTo(3);
        assertThat(timer.histogram(Duration.ZERO).counts())
                .startsWith(1L, 0L, 3L)
                .endsWith(1L);

        millis.addAndGet(61_000);
        assertThat(timer.lastMillis()).isZero();
        assertThat(timer.medianMillis()).isZero();

        timer.time().stop();
        assertThat(timer.medianMillis()).as("expired durations do not return").isZero();
    }
}
