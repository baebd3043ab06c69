package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when the state is flushed. */
class FlushScheduleTest {
    private static final int HOUR = 1_800;

    private long bytes;
    private int flushes;
    private final FlushSchedule schedule = new FlushSchedule(() -> bytes, () -> flushes++);

    private void write(int intervals, long bytesPerInterval) {
        for (int i = 0; i < intervals; i++) {
            bytes += bytesPerInterval;
            schedule.check();
        }
    }

    @Test
    void aBurstIsFlushedOnceWhenItEndsEvenIfSomeWritesContinue() {
        write(5, 100_000);
        assertThat(flushes).isZero();

        write(1, 1_000);
        assertThat(flushes).isOne();

        write(HOUR, 1_000);
        assertThat(flushes).isOne();
    }

    @Test
    void aSteadyLoadIsLeftToRocksDb() {
        for (int i = 0; i < HOUR; i++) {
            write(1, 50_000);
            write(1, 200_000);
        }

        assertThat(flushes).isZero();
    }

    @Test
    void aFewWritesAreNotFlushed() {
        write(1, FlushSchedule.MIN_BYTES - 1);
        write(HOUR, 0);

        assertThat(flushes).isZero();
    }

    @Test
    void frequentBurstsShareAFlushAndTheLastOneIsFlushedToo() {
        for (int i = 0; i < FlushSchedule.MIN_CHECKS / 2; i++) {
            write(1, 100_000);
            write(1, 0);
        }
        assertThat(flushes).isOne();

        write(FlushSchedule.MIN_CHECKS, 0);
        assertThat(flushes).isEqualTo(2);
    }
}
