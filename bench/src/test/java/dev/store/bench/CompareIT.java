package dev.store.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.store.bench.cluster.EtcdCluster;
import dev.store.bench.compare.Comparison;
import dev.store.bench.compare.ComparisonConfig;
import dev.store.bench.compare.SystemUnderTest;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.WorkloadType;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs each workload for a second over etcd's protocol, against three real etcd processes and three Store processes.
 */
@Timeout(480)
@Tag("long")
class CompareIT {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<Job> JOBS = List.of(
            new Job(WorkloadType.PUT, 8, 3),
            new Job(WorkloadType.GET_AFTER_WRITES, 8, 3),
            new Job(WorkloadType.TXN, 8, 3),
            new Job(WorkloadType.WATCH, 20, 3),
            new Job(WorkloadType.CONFIG_PUSH, 10, 3),
            new Job(WorkloadType.WATCH_CREATE, 4, 3),
            new Job(WorkloadType.PUT_IDLE_WATCHES, 50, 3),
            new Job(WorkloadType.LOCK_CONTENDED, 2, 2),
            new Job(WorkloadType.REGISTER, 4, 3),
            new Job(WorkloadType.KEEPALIVE, 4, 3),
            new Job(WorkloadType.READ_PAGES, 12_000, 3),
            new Job(WorkloadType.PUT_KEYS, 12_000, 3));

    @Test
    void sameClientCodeRunsAllWorkloadsOnEtcdAndStore() {
        assertTrue(EtcdCluster.find().isPresent(), "etcd is not installed; on Debian, install the package etcd-server");
        ByteArrayOutputStream progress = new ByteArrayOutputStream();
        ComparisonConfig setup = new ComparisonConfig(
                Checkout.find(),
                List.of(SystemUnderTest.ETCD, SystemUnderTest.STORE_ETCD),
                JOBS,
                1,
                new ComparisonConfig.Times(SECOND, Duration.ZERO, SECOND),
                new ComparisonConfig.Sizes(1_000, 256));
        Comparison comparison = new Comparison(setup, new PrintStream(progress, true, StandardCharsets.UTF_8));

        comparison.run(() -> {});

        String table = comparison.table();
        assertThat(comparison.hasFailures())
                .as("%s%n%s", table, progress.toString(StandardCharsets.UTF_8))
                .isFalse();
        for (Job job : JOBS) {
            assertThat(table.lines().filter(line -> line.startsWith("| " + job.label())))
                    .as(job.label())
                    .hasSize(2)
                    .noneMatch(line -> line.contains("no equivalent"));
        }
        assertThat(comparison.page()).contains("<table").contains("store-etcd");
        assertThat(comparison.json()).contains("\"ratio_to_base\"");
    }
}
