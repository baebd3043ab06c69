package dev.store.raft.consensus;

import static dev.store.raft.consensus.MembershipChanges.add;
import static dev.store.raft.consensus.MembershipChanges.change;
import static dev.store.raft.consensus.MembershipChanges.isRefusal;
import static dev.store.raft.consensus.MembershipChanges.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.membership.Membership;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests adding a learner and promoting it, also when it is slow, dead or unreachable. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class AddMemberTest {
    @TempDir
    Path directory;

    /** Regression: Ratis stopped replicating to every former learner when another new member was unreachable. */
    @Test
    void memberThatOnceWasALearnerIsStillSentTheLogWhenAnotherCannotBeAdded() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String again = cluster.follower();
            String viaMember = cluster.leader();
            cluster.put(viaMember, "k", "v");
            cluster.stop(again);
            Directories.delete(directory.resolve(again));
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(again).build());
            cluster.start(cluster.address(again), List.of());
            change(cluster, viaMember, add(cluster.address(again)));
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setPromote(again).build());

            long committed = cluster.log(viaMember).getCommittedIndex();
            refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(cluster, viaMember, add("nobody", "127.0.0.1:1", "client-of-nobody:1")));
            cluster.start(cluster.address("n4"), List.of());
            refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(cluster, viaMember, add("n4", "127.0.0.1:1", "client-of-n4:1")));
            // Keep writing while the change is in progress, or Ratis may wait forever.
            assertThat(cluster.log(viaMember).getCommittedIndex()).isGreaterThan(committed);

            String third = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(viaMember) && !name.equals(again))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(third);
            cluster.putWithRetries(viaMember, "k", "w");
            assertThat(cluster.read(again, "k")).isEqualTo("w");
        }
    }

    /**
     * As after a restore. Regression: Ratis ignored the second member's acknowledgements while the third was being
     * added.
     */
    @Test
    void clusterThatGrowsFromOneMemberTakesWritesWhileTheThirdIsAdded() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.leader();
            cluster.start(cluster.address("n2"), List.of());
            change(cluster, "n1", add(cluster.address("n2")));
            change(cluster, "n1", MembershipChange.newBuilder().setPromote("n2").build());
            ReplicaCore core = cluster.replica("n1").core();
            LogAppender second =
                    core.appenders.of(core.raft.division().getRaftConf()).get(0);

            Cluster.await(
                    "n2 to count as caught up",
                    () -> !second.getLeaderState().isFollowerBootstrapping(second.getFollower()));

            CompletableFuture<Void> adding = CompletableFuture.runAsync(() -> refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(cluster, "n1", add("nobody", "127.0.0.1:1", "client-of-nobody:1"))));
            do {
                cluster.put("n1", "k", "v");
            } while (!adding.isDone());
            adding.join();
            assertThat(second.isRunning()).isTrue();
        }
    }

    @Test
    void learnerThatJustDiedCannotVote() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.put("n1", "k", "v");
            cluster.start(cluster.address("n2"), List.of());
            change(cluster, "n1", add(cluster.address("n2")));
            cluster.stop("n2");

            refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(
                            cluster,
                            "n1",
                            MembershipChange.newBuilder().setPromote("n2").build()));

            cluster.put("n1", "k", "w");
        }
    }

    @Test
    void learnerThatLagsBehindCannotVoteUntilItHasCaughtUp() {
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::entryForEachCommand)) {
            cluster.put("n1", "k", "v");
            cluster.start(cluster.address("n2"), List.of());
            change(cluster, "n1", add(cluster.address("n2")));
            long reached = cluster.log("n2").getAppliedIndex();
            cluster.partition().starve("n2");
            List<CompletableFuture<CommandResult>> puts = new ArrayList<>();
            while (puts.size() <= Membership.READY_GAP_ENTRIES + 10) {
                puts.add(cluster.replica("n1").propose(Cluster.put("k", "w")));
            }
            puts.forEach(Cluster::get);
            assertThat(cluster.log("n1").getCommittedIndex()).isGreaterThan(reached + Membership.READY_GAP_ENTRIES);
            MembershipChange promote =
                    MembershipChange.newBuilder().setPromote("n2").build();

            assertThatThrownBy(() -> change(cluster, "n1", promote))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LEARNER_NOT_READY))
                    .hasMessageContaining("log entries (expected: at most 1000 behind)");

            cluster.partition().heal();
            long committed = cluster.log("n1").getCommittedIndex();
            Cluster.await("n2 to catch up", () -> cluster.log("n2").getAppliedIndex() >= committed);
            change(cluster, "n1", promote);
            assertThat(cluster.read("n2", "k")).isEqualTo("w");
        }
    }

    /** Regression: the node had received configurations without itself, and concluded that it was removed. */
    @Test
    void joinerThatTheLeaderGaveUpWaitingForStaysAndCanBeAdded() {
        // One voter remains, which cannot lose its leadership however busy the machine is.
        try (Cluster cluster = Cluster.start(directory, 2)) {
            String viaMember = cluster.leader();
            String gone = cluster.follower();
            // Each entry fills most of a message. The joining node gets the entries before the second one, but not the
            // last configuration, which it needs to count as caught up.
            cluster.put(viaMember, "k", "x".repeat(3 << 20));
            long before = cluster.log(viaMember).getCommittedIndex();
            cluster.put(viaMember, "k", "y".repeat(3 << 20));
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(gone).build());
            cluster.stop(gone);
            cluster.start(cluster.address("n4"), List.of());
            cluster.partition().starve("n4", before);
            CompletableFuture<Void> first = cluster.replica(viaMember).changeMembership(add(cluster.address("n4")));
            Cluster.await("the first entries", () -> cluster.log("n4").getLastIndex() >= before);
            cluster.partition().isolate("n4", List.of("n1", "n2", "n3"));
            Throwable refusal = catchThrowable(() -> Cluster.get(first));
            isRefusal(ErrorCode.LEARNER_NOT_READY, refusal);
            long silent = System.nanoTime();
            Cluster.await(
                    "the timeout after which a removed member stops",
                    () -> System.nanoTime() - silent > 4_000_000_000L);
            assertThat(cluster.node("n4").dependencies().fatal).isEmpty();

            cluster.partition().heal();
            change(cluster, viaMember, add(cluster.address("n4")));

            assertThat(cluster.read("n4", "k")).startsWith("y");
        }
    }

    /** Ratis gives a new member three election timeouts for its first response. */
    @Test
    void aJoinerThatIsAliveButSlowIsRetried() {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.put("n1", "k", "v");
            cluster.start(cluster.address("n2"), List.of());
            cluster.partition().mute("n2");
            long start = System.nanoTime();
            CompletableFuture<Void> added = cluster.replica("n1").changeMembership(add(cluster.address("n2")));
            Cluster.await("Ratis to time out on the new member", () -> System.nanoTime() - start > 4_000_000_000L);

            assertThat(added).isNotDone();
            cluster.partition().heal();

            Cluster.get(added);
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }
}
