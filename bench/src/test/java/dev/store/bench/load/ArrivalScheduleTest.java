package dev.store.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the schedule of open-loop workloads. */
class ArrivalScheduleTest {
    private static final long START = 1_000_000;

    @Test
    void operationsAreScheduledAtTheRate() {
        ArrivalSchedule arrivals = new ArrivalSchedule(1_000, 10, START);

        assertThat(arrivals.take(START - 1)).isNull();
        assertThat(arrivals.take(START)).isEqualTo(new ArrivalSchedule.Due(0, START));
        assertThat(arrivals.take(START)).isNull();
        assertThat(arrivals.nextDueNanos()).isEqualTo(START + 1_000_000);
        assertThat(arrivals.take(START + 1_000_000)).isEqualTo(new ArrivalSchedule.Due(1, START + 1_000_000));
    }

    @Test
    void delayedOperationIsTimedFromItsDueTime() {
        ArrivalSchedule arrivals = new ArrivalSchedule(1_000, 1, START);
        long late = START + 50_000_000;

        assertThat(arrivals.take(START)).isNotNull();
        assertThat(arrivals.take(late)).isNull();
        arrivals.release(0);

        assertThat(arrivals.take(late)).isEqualTo(new ArrivalSchedule.Due(0, START + 1_000_000));
    }

    @Test
    void clockThatIsNegativeOrWrapsDoesNotMatter() {
        ArrivalSchedule arrivals = new ArrivalSchedule(1_000, 10, Long.MAX_VALUE - 10);

        assertThat(arrivals.take(Long.MAX_VALUE - 11)).isNull();
        assertThat(arrivals.take(Long.MIN_VALUE + 10)).isNotNull();
    }
}
