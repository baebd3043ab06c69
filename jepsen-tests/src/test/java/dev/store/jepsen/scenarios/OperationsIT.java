package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.MemberHashes;
import dev.store.harness.SharedCluster;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.nemesis.Fault;
import dev.store.jepsen.nemesis.Nemesis;
import dev.store.jepsen.run.HistoryChecks;
import dev.store.jepsen.run.WorkloadKind;
import dev.store.jepsen.workload.ApplicationWorkload;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs applications with long-lived Java clients while each operator procedure is applied once to their cluster.
 * {@code bin/jepsen matrix --tier operations} is the long form.
 */
@Tag("long")
@Timeout(900)
class OperationsIT {
    private static final List<Fault> OPERATIONS = List.of(
            Fault.MOVE_FOLDER, Fault.MOVE_ALL_ADDRESSES, Fault.COPY_ALL, Fault.OLD_DISK, Fault.RESTORE_SNAPSHOT);

    private final long seed = Long.getLong("store.seed", 18);

    @Test
    void applicationsSurviveMovesCopiesReplacementsAndARestore() {
        System.out.println("store.seed=" + seed);
        Random random = new Random(seed);
        HistoryRecorder recorder = new HistoryRecorder();
        HistoryRecorder.Worker worker = recorder.worker();
        worker.invoke("run", "", Map.of("key", WorkloadKind.APPLICATION.cliName()));
        worker.ok("", Map.of());
        Path failures = Path.of("target", "failures", "operations-" + seed);
        try (Cluster cluster = Cluster.start(3, SharedCluster.SMALL_LOG)) {
            Nemesis nemesis = new Nemesis(cluster, recorder, random);
            ApplicationWorkload programs = new ApplicationWorkload(cluster.nodes(), recorder, random);
            try (programs) {
                programs.prepare();
                programs.start();
                OPERATIONS.forEach(nemesis::inject);
                programs.close();
                nemesis.restartExitedNodes();
                programs.finish();
                programs.disconnect();
                worker.invoke("compare-members", null, Map.of());
                worker.ok(MemberHashes.requireEqual(cluster, Await.TIMEOUT), Map.of());
                assertThat(HistoryChecks.verdicts(recorder.history()))
                        .as(String.join("\n", nemesis.log()))
                        .allMatch(Verdict::valid);
            } catch (RuntimeException | Error e) {
                cluster.saveLogs(failures);
                recorder.history().writeTo(failures);
                throw e;
            } finally {
                programs.disconnect();
            }
        }
    }
}
