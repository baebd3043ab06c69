package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.jepsen.checker.Histories;
import dev.store.jepsen.checker.Timeline;
import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.checker.WatchGuaranteesChecker;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.nemesis.Fault;
import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.nemesis.Nemesis;
import dev.store.jepsen.run.HistoryChecks;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import dev.store.jepsen.run.WorkloadKind;
import dev.store.jepsen.workload.RegisterClients;
import dev.store.jepsen.workload.WatchProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A short Jepsen run with random faults. {@code -Dstore.seed=N -Djepsen.seconds=N} selects another seed or duration.
 */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class RandomFaultsIT {
    private static final String[] KEYED = {"read", "local-read", "write", "cas", "delete"};
    /** Only process faults, because this cluster is shared and runs on loopback. */
    private static final List<Fault> FAULTS =
            List.of(Fault.KILL_LEADER, Fault.KILL_ONE, Fault.KILL_ALL, Fault.PAUSE_LEADER, Fault.PAUSE_ONE);

    private static final int MIN_OPERATIONS = 300;

    private final long seed = Long.getLong("store.seed", 18);
    private final Duration length = Duration.ofSeconds(Long.getLong("jepsen.seconds", 25));

    @Test
    @Tag("essential")
    void allGuaranteesHoldUnderRandomKillsAndPauses(Cluster cluster) {
        System.out.println("store.seed=" + seed);
        Random random = new Random(seed);
        HistoryRecorder recorder = SavedHistory.newRecorder();
        String prefix = "random/" + seed + "/";
        long before = cluster.revision();
        List<WatchProcess> watchers = watchers(cluster, prefix, before + 1, random);
        Nemesis nemesis = new Nemesis(cluster, recorder, random);

        try (RegisterClients traffic = new RegisterClients(cluster.nodes(), recorder, prefix, 6)) {
            traffic.start(5, Duration.ofMillis(15), random);
            long end = System.nanoTime() + length.toNanos();
            while (System.nanoTime() < end) {
                nemesis.inject(FAULTS.get(random.nextInt(FAULTS.size())));
            }
            // Faults that stop all nodes may have left too little time for operations (seed 45728785122207).
            Await.until(
                    Await.TIMEOUT,
                    MIN_OPERATIONS + " successful operations",
                    () -> successful(recorder.history()) >= MIN_OPERATIONS);
        }
        cluster.awaitReady(Await.TIMEOUT);

        long last = cluster.revision();
        Timeline timeline = WatchProcess.timeline(cluster.leader(), prefix, before + 1, last);
        List<Verdict> verdicts = judge(recorder.history(), timeline, watchers, last);
        report(recorder.history(), nemesis, verdicts);
    }

    /** A run of two workloads in which the leader and a follower are cut off, as {@code bin/jepsen run} does it. */
    @Test
    void allGuaranteesHoldInARunOnADedicatedCluster() {
        FaultGroup faults = FaultGroup.CUT_OFF;
        assertThat(faults.unavailableReason())
                .as("capabilities that this machine lacks")
                .isEmpty();
        Path directory = Path.of("target", "jepsen", "run-" + seed);
        List<RunSpec> cells = List.of(
                new RunSpec(WorkloadKind.APPEND, faults, 4, 3, seed),
                new RunSpec(WorkloadKind.CURATOR, faults, 4, 3, seed));

        List<RunResult> outcomes =
                new Runner(System.out, true, SeededDefects.NONE).run(cells, cell -> directory.resolve(cell.name()));

        assertThat(outcomes).hasSameSizeAs(cells).allSatisfy(outcome -> {
            Path history = directory.resolve(outcome.spec().name()).resolve("history.edn");
            assertThat(outcome.status()).as(outcome.summary()).isEqualTo(RunResult.Status.VALID);
            assertThat(HistoryChecks.verdicts(History.read(history))).isEqualTo(outcome.verdicts());
        });
    }

    private static List<WatchProcess> watchers(Cluster cluster, String prefix, long start, Random random) {
        List<WatchProcess> watchers = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            watchers.add(new WatchProcess("at " + node.name(), prefix, start, () -> node));
        }
        Random choices = new Random(random.nextLong());
        for (int i = 0; i < 3; i++) {
            watchers.add(new WatchProcess("wanderer " + i, prefix + i, start, () -> {
                synchronized (choices) {
                    return cluster.nodes().get(choices.nextInt(cluster.nodes().size()));
                }
            }));
        }
        return watchers;
    }

    private static List<Verdict> judge(History history, Timeline timeline, List<WatchProcess> watchers, long last) {
        List<Verdict> verdicts = new ArrayList<>(Histories.registers(history, timeline, Duration.ofMinutes(2)));
        for (WatchProcess watcher : watchers) {
            watcher.awaitRevision(last, Await.TIMEOUT);
            watcher.close();
            String prefix = watcher.prefix();
            verdicts.add(new WatchGuaranteesChecker()
                    .check(
                            watcher.name(),
                            watcher.messages(),
                            change -> change.key().startsWith(prefix),
                            timeline,
                            last));
        }
        return verdicts;
    }

    private void report(History history, Nemesis nemesis, List<Verdict> verdicts) {
        long ok = successful(history);
        String summary = "store.seed=" + seed + ": " + history.calls(KEYED).size() + " operations, " + ok + " ok, "
                + history.count(OpType.INFO) + " unknown; faults:\n  " + String.join("\n  ", nemesis.log());
        System.out.println(summary);
        boolean valid = verdicts.stream().allMatch(Verdict::valid) && ok >= MIN_OPERATIONS;
        if (!valid) {
            history.writeTo(Path.of("target", "failures", "history-" + seed));
        }
        assertThat(ok)
                .as("too few successful operations for a conclusive run; %s", summary)
                .isGreaterThanOrEqualTo(MIN_OPERATIONS);
        assertThat(verdicts).as(summary).allMatch(Verdict::valid);
    }

    private static long successful(History history) {
        return history.calls(KEYED).stream()
                .filter(call -> call.outcome() == OpType.OK)
                .count();
    }
}
