package dev.store.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.Checkout;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.stats.Measurement;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs each workload for a second against one real node. */
@Timeout(600)
class LoadIT {
    private static final LoadSettings SETTINGS =
            new LoadSettings(1_000, false, 8, 256, 1_000, 100, false, 4, true, 20, 10);
    private static final Set<String> SEE_EVENTS = Set.of("watch", "service-watch", "config", "lock", "lock-contended");
    private static final LoadPlan CLOSED = new LoadPlan(4, 0, Duration.ZERO, Duration.ofSeconds(1), Duration.ZERO);
    private static final LoadPlan OPEN = new LoadPlan(4, 50, Duration.ZERO, Duration.ofSeconds(1), Duration.ZERO);

    @Test
    void everyWorkloadRunsOnARealNodeWithoutAnError() {
        Distribution.find().prepareArchive();
        Path directory;
        try (LocalCluster cluster = LocalCluster.start(Checkout.find(), 1, "");
                Connections connections = new Connections(cluster.endpoints(), 2, 1)) {
            directory = cluster.directory();
            LoadDriver driver = new LoadDriver(
                    new Servers(cluster.pids(), cluster.directory()),
                    new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
            for (String name : Workloads.NAMES) {
                LoadPlan plan = name.equals("watch") ? OPEN : CLOSED;
                try (Workload workload = Workloads.named(name, connections, SETTINGS, plan.clients(), driver)) {
                    Measurement measured = driver.run(workload, plan).get(0);

                    assertThat(measured.errors()).as(name).isEmpty();
                    assertThat(measured.latency().count()).as(name).isPositive();
                    assertThat(measured.server().residentBytes()).as(name).isGreaterThan(1 << 20);
                    if (!SEE_EVENTS.contains(name)) {
                        assertThat(measured.events()).as(name).isZero();
                    } else if (measured.events() == 0) {
                        // On a busy machine, the first event may arrive after the measurement interval.
                        Await.until(
                                Await.TIMEOUT,
                                "an event of " + name,
                                () -> driver.timings().nextInterval().events().getTotalCount() > 0);
                    }
                }
            }
        }
        assertThat(Files.exists(directory)).isFalse();
    }
}
