package dev.store.server.keys.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.RequestSample;
import dev.store.server.kernel.grpc.CallMetrics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the request samples of a member, with an injected clock. */
class RequestHistoryTest {
    /** The bucket from 1 to 2.5 ms, and the last one, which is unbounded. */
    private static final int FAST = 4;

    private static final int SLOW = CallMetrics.MethodMetrics.bucketBounds().length - 1;

    private final RequestHistory history = new RequestHistory();

    @Test
    void aSampleHasTheRatesAndPercentilesOfItsIntervalOnly() {
        record(0, 1_000, 1_000, 7);
        record(5_000, 1_090, 1_010, 12);
        record(10_000, 1_090, 1_010, 12);

        assertThat(history.latest(2))
                .containsExactly(
                        RequestSample.newBuilder()
                                .setAtMs(5_000)
                                .setRequestsPerSecond(20)
                                .setErrorsPerSecond(1)
                                .setP50Ms(1.833)
                                .setP99Ms(10_000)
                                .build(),
                        RequestSample.newBuilder().setAtMs(10_000).build());
    }

    @Test
    void jitterLeavesNoGapsButAPauseDoes() {
        for (long nowMs : new long[] {2_400, 7_499, 12_501, 17_499, 42_600, 42_601}) {
            record(nowMs, 0, 0, 0);
        }

        assertThat(history.latest(10))
                .extracting(RequestSample::getAtMs)
                .containsExactly(5_000L, 10_000L, 15_000L, 45_000L);
    }

    @Test
    void onlyTheLatestSamplesAreKept() {
        for (long i = 0; i <= 200; i++) {
            record(i * 5_000, 0, 0, 0);
        }

        assertThat(history.latest(1_000)).hasSize(RequestHistory.CAPACITY);
        assertThat(history.latest(1).get(0).getAtMs()).isEqualTo(1_000_000);
    }

    private void record(long nowMs, long fast, long slow, long errors) {
        List<Long> latency = new ArrayList<>(Collections.nCopies(SLOW + 1, 0L));
        latency.set(FAST, fast);
        latency.set(SLOW, slow);
        history.record(
                new RequestHistory.Totals(fast + slow, errors, latency), nowMs, TimeUnit.MILLISECONDS.toNanos(nowMs));
    }
}
