package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.metrics.MetricRegistries;
import org.junit.jupiter.api.Test;

/** Tests {@link NoRatisMetrics}. */
class NoRatisMetricsTest {
    @Test
    void ratisFindsItAndNothingElse() {
        assertThat(MetricRegistries.global()).isInstanceOf(NoRatisMetrics.class);
    }
}
