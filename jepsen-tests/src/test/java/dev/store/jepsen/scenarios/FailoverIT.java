package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.jepsen.checker.RevisionOrderChecker;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import dev.store.jepsen.workload.RegisterClients;
import dev.store.jepsen.workload.WatchProcess;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Measures how long writes are unavailable when the leader stops, as seen by clients of the other two nodes. */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class FailoverIT {
    private static final Duration WAIT = Await.TIMEOUT;

    /** A handover takes about 0.1 s. The rest is room for a busy machine. */
    private static final Duration MAX_HANDOVER_GAP = Duration.ofSeconds(5);

    /** An election takes about 1 s. The rest is room for split votes and a busy machine. */
    private static final Duration MAX_ELECTION_GAP = Duration.ofSeconds(8);

    private final HistoryRecorder recorder = SavedHistory.newRecorder();

    @Test
    void aLeaderThatIsAskedToStopHandsOverFirst(Cluster cluster) {
        Node leader = cluster.leader();

        Duration gap = gapWhile(cluster, "handover/", () -> {
            assertThat(leader.terminate(WAIT)).isZero();
            assertThat(cluster.awaitLeader(WAIT)).isNotSameAs(leader);
        });

        System.out.println("longest gap between acknowledged writes, SIGTERM of the leader: " + gap.toMillis() + " ms");
        assertThat(leader.logTail(200)).contains("leadership transferred");
        assertThat(gap).isLessThan(MAX_HANDOVER_GAP);
    }

    @Test
    void writesGoOnWithinSecondsWhenTheLeaderIsKilled(Cluster cluster) {
        Node leader = cluster.leader();

        Duration gap = gapWhile(cluster, "failover/", () -> {
            leader.kill();
            assertThat(cluster.awaitLeader(WAIT)).isNotSameAs(leader);
        });

        System.out.println("longest gap between acknowledged writes, SIGKILL of the leader: " + gap.toMillis() + " ms");
        assertThat(gap).isLessThan(MAX_ELECTION_GAP);
    }

    private Duration gapWhile(Cluster cluster, String prefix, Runnable change) {
        long before = cluster.revision();
        try (RegisterClients traffic = new RegisterClients(cluster.followers(), recorder, prefix, 4)) {
            traffic.start(3, Duration.ofMillis(2), new Random(1));
            awaitWrites(cluster, prefix, 50);
            change.run();
            awaitWrites(cluster, prefix, 50);
        }
        List<Operation> writes = recorder.history().calls("write").stream()
                .filter(call -> call.outcome() == OpType.OK)
                .sorted(java.util.Comparator.comparingLong(FailoverIT::end))
                .toList();
        long longest = 0;
        for (int i = 1; i < writes.size(); i++) {
            longest = Math.max(longest, end(writes.get(i)) - end(writes.get(i - 1)));
        }
        cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(Node::start);
        cluster.awaitReady(WAIT);
        long last = cluster.revision();
        assertThat(new RevisionOrderChecker()
                        .check(
                                recorder.history().calls(),
                                WatchProcess.timeline(cluster.leader(), prefix, before + 1, last)))
                .matches(verdict -> verdict.valid());
        return Duration.ofNanos(longest);
    }

    /** Waits until a watcher has received {@code more} additional events. */
    private static void awaitWrites(Cluster cluster, String prefix, int more) {
        long now = cluster.revision();
        try (WatchProcess watcher = new WatchProcess(
                "progress", prefix, now + 1, () -> cluster.live().get(0))) {
            watcher.awaitRevision(now + more, WAIT);
        }
    }

    private static long end(Operation call) {
        return call.end() == null ? Long.MAX_VALUE : call.end().time();
    }
}
