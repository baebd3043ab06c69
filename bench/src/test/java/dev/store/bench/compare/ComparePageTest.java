package dev.store.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.workload.Job;
import dev.store.bench.workload.WorkloadType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the HTML page and the tables of a comparison. */
class ComparePageTest {
    private static final Job PUT = new Job(WorkloadType.PUT, 64, 8);
    private static final Job RECOVERY = new Job(WorkloadType.RECOVERY_POLLING, 1, 1);

    private final Results results = new Results(ResultsTest.setup(
            List.of(PUT, new Job(WorkloadType.PUT, 1, 1), new Job(WorkloadType.PUT, 1_000, 100), RECOVERY)));

    @Test
    void pageShowsResultsWithFactorsAndIsSelfContained() {
        full(PUT, 1_000, 2_500);
        results.add(new Sample(1, SystemUnderTest.ETCD, RECOVERY, Phase.ONCE, Map.of(Metric.MILLIS, 1_300.0)));

        String page = new ComparePage(results, Map.of("cores", 2)).html();

        assertThat(page)
                .contains("put, 64 clients / 8 connections")
                .contains("<td>store-etcd</td><td>2,500</td><td>2.50×")
                .contains("recovery-polling")
                .contains("cores: 2")
                .doesNotContain("http")
                .doesNotContain("src=")
                .doesNotContain("href=");
    }

    @Test
    void errorsAppearAtTheTopOfThePageAndBelowTheTable() {
        results.failed(2, SystemUnderTest.ETCD, "put", "no leader <after> 90 s");

        assertThat(new ComparePage(results, Map.of()).html())
                .contains("<p class='error'>block 2, etcd, put: no leader &lt;after&gt; 90 s</p>");
        assertThat(new CompareTable(results).text()).contains("block 2, etcd, put: no leader <after> 90 s");
    }

    @Test
    void eachSizeOfACurveHasItsRows() {
        full(PUT, 1_000, 2_500);
        full(new Job(WorkloadType.PUT, 1, 1), 100, 90);
        full(new Job(WorkloadType.PUT, 1_000, 100), 1_600, 4_000);

        assertThat(new CompareTable(results).loads())
                .filteredOn(row -> row.get(2).equals("store-etcd"))
                .extracting(row -> row.get(3))
                .hasSize(3)
                .contains("2,500", "4,000");
    }

    @Test
    void unsupportedWorkloadIsMarkedInTheTable() {
        full(PUT, 1_000, 2_500);
        results.markUnsupported(SystemUnderTest.ZOOKEEPER, PUT);

        assertThat(new CompareTable(results).text()).contains("| zookeeper  | no equivalent");
    }

    private void full(Job job, double etcd, double store) {
        results.add(new Sample(1, SystemUnderTest.ETCD, job, Phase.FULL, Map.of(Metric.PER_SECOND, etcd)));
        results.add(new Sample(1, SystemUnderTest.STORE_ETCD, job, Phase.FULL, Map.of(Metric.PER_SECOND, store)));
    }
}
