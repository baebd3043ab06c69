package dev.store.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.stats.Json;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.WorkloadType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the statistics and the JSON output of {@link Results}. */
class ResultsTest {
    private static final Job PUT = new Job(WorkloadType.PUT, 64, 8);
    private static final Results.Line LINE = new Results.Line(PUT, Phase.FULL);

    private final Results results = new Results(setup(List.of(PUT)));

    static ComparisonConfig setup(List<Job> jobs) {
        ComparisonConfig.Times times =
                new ComparisonConfig.Times(Duration.ofSeconds(30), Duration.ofSeconds(8), Duration.ofSeconds(10));
        return new ComparisonConfig(
                Path.of("home"),
                List.of(SystemUnderTest.ETCD, SystemUnderTest.STORE_ETCD, SystemUnderTest.ZOOKEEPER),
                jobs,
                3,
                times,
                new ComparisonConfig.Sizes(100_000, 256));
    }

    @Test
    void factorIsTheMedianOfTheFactorsWithinTheBlocks() {
        // The machine gets slower with each block, equally for both systems.
        took(1, 1_000, 2_000);
        took(2, 500, 1_100);
        took(3, 100, 190);

        assertThat(results.ratio(LINE, SystemUnderTest.STORE_ETCD, Metric.PER_SECOND))
                .contains(new MedianRange(2.0, 1.9, 2.2));
        assertThat(results.spread(LINE, SystemUnderTest.ETCD, Metric.PER_SECOND))
                .contains(new MedianRange(500, 100, 1_000));
    }

    @Test
    void blockInWhichTheBaseFailedHasNoFactor() {
        took(1, 1_000, 2_000);
        add(2, SystemUnderTest.STORE_ETCD, 8_000);

        assertThat(results.ratio(LINE, SystemUnderTest.STORE_ETCD, Metric.PER_SECOND))
                .contains(new MedianRange(2, 2, 2));
        assertThat(results.spread(LINE, SystemUnderTest.STORE_ETCD, Metric.PER_SECOND))
                .contains(new MedianRange(5_000, 2_000, 8_000));
    }

    @Test
    void systemWithoutSamplesHasNoResultOrFactor() {
        took(1, 1_000, 2_000);

        assertThat(results.spread(LINE, SystemUnderTest.ZOOKEEPER, Metric.PER_SECOND))
                .isEmpty();
        assertThat(results.ratio(LINE, SystemUnderTest.ZOOKEEPER, Metric.PER_SECOND))
                .isEmpty();
        assertThat(results.ratio(LINE, SystemUnderTest.STORE_ETCD, Metric.DISK)).isEmpty();
    }

    @Test
    void slowestThroughputComesFromOneBlockAtMaximumRate() {
        took(1, 1_000, 2_000);
        took(2, 10, 20);
        results.add(new Sample(1, SystemUnderTest.ETCD, PUT, Phase.COLD, Map.of(Metric.PER_SECOND, 7.0)));

        assertThat(results.slowest(PUT, 1)).isEqualTo(1_000);
        assertThat(results.slowest(new Job(WorkloadType.GET, 64, 8), 1)).isZero();
    }

    @Test
    void jsonHoldsSummarySamplesAndFailures() {
        took(1, 1_000, 2_000);
        results.markUnsupported(SystemUnderTest.ZOOKEEPER, PUT);
        results.failed(1, SystemUnderTest.ETCD, "get, 64 clients", "went away");

        assertThat(Json.of(results.asMap(Map.of("cores", 2))))
                .contains("\"cores\": 2")
                .contains("\"ratio_to_base\": {\"median\": 2.000")
                .contains("\"zookeeper\": \"no close form\"")
                .contains("\"system\": \"store-etcd\", \"workload\": \"put, 64 clients / 8 connections\"")
                .contains("\"message\": \"went away\"");
    }

    private void took(int block, double etcd, double store) {
        add(block, SystemUnderTest.ETCD, etcd);
        add(block, SystemUnderTest.STORE_ETCD, store);
    }

    private void add(int block, SystemUnderTest system, double perSecond) {
        results.add(new Sample(block, system, PUT, Phase.FULL, Map.of(Metric.PER_SECOND, perSecond)));
    }
}
