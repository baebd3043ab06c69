package dev.store.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.nemesis.FaultGroup;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that an aborted run closes all clients and proxies of its workloads. */
@Timeout(600)
class WorkloadRunIT {
    /** Returns the accept threads, one for each listening proxy. */
    private static Set<Thread> proxies() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("jepsen-link"))
                .collect(Collectors.toSet());
    }

    @Test
    void aRunAbortedBeforeItsFinalReadsLeavesNoClientConnecting() {
        try (Cluster cluster = Cluster.start(1, Map.of())) {
            Set<Thread> before = proxies();
            Set<Thread> seen = new HashSet<>();
            for (WorkloadKind kind : WorkloadKind.values()) {
                WorkloadRun workloadRun = new WorkloadRun(
                        new RunSpec(kind, FaultGroup.NONE, 1, 1, 1), cluster, new HistoryRecorder(), new Random(1));
                seen.addAll(proxies());

                workloadRun.close();

                Await.until(
                        Duration.ofMinutes(1),
                        "the closing of the proxies of " + kind.cliName(),
                        () -> before.containsAll(proxies()));
            }
            assertThat(seen).hasSizeGreaterThan(before.size());
        }
    }
}
