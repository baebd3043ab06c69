package dev.store.bench.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the fan-out workload handles a watch that cannot be opened. */
@Timeout(20)
class FanOutWorkloadTest {
    @Test
    void watchThatCannotBeOpenedIsAnErrorAtOnce() {
        FanOutWorkload.Protocol oneIsRefused = new FanOutWorkload.Protocol() {
            @Override
            public void watch(int watchers, FanOutWorkload.WatchListener arrivals) {
                arrivals.opened();
                arrivals.failed("UNAVAILABLE");
            }

            @Override
            public void put(int client, ByteString value, Operation.Callback done) {}

            @Override
            public void close() {}
        };
        FanOutWorkload watch =
                new FanOutWorkload(oneIsRefused, LoadSettings.standard(10, 256, 2), 1, new LatencyRecorder());

        assertThatThrownBy(watch::prepare)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a watch failed before all 2 were open: UNAVAILABLE");
    }
}
