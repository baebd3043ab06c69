package dev.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link AlignedTimer}. */
class AlignedTimerTest {
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"760, 250, 240", "760, 500, 240", "760, 1000, 240", "1000, 250, 250", "-10, 250, 10"})
    void theNextRunIsAtTheNextMultipleOfThePeriod(long now, long period, long delay) {
        assertThat(AlignedTimer.nanosToNextRun(now, period)).isEqualTo(delay);
    }

    @Test
    void aTaskRepeatsUntilTheExecutorShutsDown() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);

        AlignedTimer.repeat(executor, Duration.ofMillis(1), runs::countDown);

        assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
        executor.shutdown();
        assertThat(executor.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aPeriodOfZeroIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> AlignedTimer.repeat(executor, Duration.ZERO, () -> {}));
    }
}
