package dev.store.server.kernel.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the time budget that is derived from a call's deadline. */
class CallDeadlineTest {
    private static final Duration OTHERWISE = Duration.ofSeconds(7);

    @Test
    void aCallWithoutADeadlineHasTheTimeThatItIsGiven() {
        assertThat(CallDeadline.remaining(OTHERWISE)).isEqualTo(OTHERWISE);
        assertThat(CallDeadline.remaining()).isGreaterThan(Duration.ofHours(1));
    }

    @Test
    void theBudgetEndsBeforeTheClientsDeadline() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Context.CancellableContext call = Context.ROOT.withDeadlineAfter(100, TimeUnit.SECONDS, timer)) {
            assertThat(call.call(() -> CallDeadline.remaining(OTHERWISE)))
                    .isBetween(Duration.ofSeconds(90), Duration.ofMillis(99_750));
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void theMarginIsAFractionOfAShortDeadline() {
        assertThat(CallDeadline.minusResponseMargin(80_000_000)).isEqualTo(Duration.ofMillis(70));
        assertThat(CallDeadline.minusResponseMargin(-5)).isEqualTo(Duration.ofNanos(1));
    }
}
