package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests replacing a member whose disk is lost, also when the replacement is interrupted. */
@Timeout(120)
@Tag("slow")
class ReplacementTest {
    @TempDir
    Path directory;

    @Test
    void stalledReplacementKeepsThreeVotersAndBlocksNothing() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3, Cluster::tiny)) {
            String leader = cluster.leader();
            String lost = cluster.follower();
            String third = otherThan(leader, lost);
            cluster.put(leader, "k", "v");
            cluster.putUntilPurged(leader, 5);
            cluster.stop(lost);
            Directories.delete(directory.resolve(lost));
            cluster.putWithRetries(leader, "k", "w");
            // Ratis counts a node as caught up once it has the last configuration entry, which each new leader appends.
            cluster.transferLeadership(leader, third);
            cluster.transferLeadership(third, leader);
            // The new node receives the snapshot, but not the entries after it.
            cluster.partition().starve(lost);
            cluster.start(cluster.address(lost), List.of());
            awaitReplacing(cluster, leader, lost);
            Cluster.await("the snapshot", () -> cluster.log(lost).getAppliedIndex() > 0);

            assertThat(quorum(cluster, leader).voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
            assertThat(cluster.replica(lost).info().ready()).isFalse();

            cluster.start(cluster.address("n4"), List.of());
            Cluster.get(cluster.replica(leader).changeMembership(add(cluster.address("n4"))));
            assertThat(cluster.transferLeadership(leader, third)).isEqualTo(third);
            awaitReplacing(cluster, third, lost);

            cluster.stop(lost);
            cluster.restart(lost);
            assertThat(cluster.replica(lost).info().role()).isEqualTo(MemberRole.MEMBER_ROLE_LEARNER);
            cluster.partition().heal();
            awaitVoter(cluster, lost);

            assertThat(quorum(cluster, third).voters()).hasSize(3).doesNotContain(lost);
            assertThat(replacing(cluster, third)).isEmpty();
            cluster.stop(leader);
            cluster.putWithRetries(third, "k", "x");
            assertThat(cluster.read(lost, "k")).isEqualTo("x");
            assertThat(cluster.node(lost).dependencies().fatal).isEmpty();
        }
    }

    @Test
    void stalledAddCanBeCanceledAndTheRestartedNodeStaysALearner() {
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::tiny)) {
            cluster.putUntilPurged(cluster.leader(), 5);
            // Puts a configuration entry behind the snapshot, as in the test above.
            cluster.stop("n1");
            cluster.restart("n1");
            cluster.putWithRetries("n1", "k", "v");
            cluster.partition().starve("n2");
            cluster.start(cluster.address("n2"), List.of());
            RatisReplica leader = cluster.replica("n1");
            CompletableFuture<Void> adding = leader.changeMembership(add(cluster.address("n2")));
            Cluster.await("the snapshot", () -> cluster.log("n2").getAppliedIndex() > 0);

            assertThatThrownBy(() -> Cluster.get(leader.changeMembership(add(cluster.address("n2")))))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMBERSHIP_BUSY))
                    .hasMessageContaining("store member remove n2");
            Cluster.get(leader.changeMembership(
                    MembershipChange.newBuilder().setRemove("n2").build()));
            assertThatThrownBy(() -> Cluster.get(adding)).hasMessageContaining("canceled by its removal");

            cluster.stop("n2");
            cluster.partition().heal();
            cluster.restart("n2");
            Cluster.get(leader.changeMembership(add(cluster.address("n2"))));
            Cluster.await(
                    "the learner role",
                    () -> cluster.replica("n2").core().raft.division().getInfo().isListener());
            Cluster.get(leader.changeMembership(
                    MembershipChange.newBuilder().setPromote("n2").build()));
            Cluster.await(
                    "the follower role", () -> cluster.replica("n2").info().role() == MemberRole.MEMBER_ROLE_FOLLOWER);
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }

    /** Ratis checks its own timeout only when the leader is idle. */
    @Test
    void addOfANodeThatDiedGivesUpUnderSteadyWrites() {
        try (Cluster cluster = Cluster.start(directory, 1, ShortWait.JOINER_RESPONSE)) {
            cluster.put("n1", "k", "v");
            cluster.partition().starve("n2");
            cluster.start(cluster.address("n2"), List.of());
            CompletableFuture<Void> adding = cluster.replica("n1").changeMembership(add(cluster.address("n2")));
            Cluster.await(
                    "the first heartbeat", () -> cluster.replica("n2").info().leader() != null);
            cluster.stop("n2");

            Cluster.await("the leader to give up", () -> {
                cluster.put("n1", "k", "v");
                return adding.isDone();
            });

            assertThatThrownBy(() -> Cluster.get(adding))
                    .hasMessageContaining("nothing was changed")
                    .hasMessageNotContaining("Exception");
        }
    }

    private static String otherThan(String one, String other) {
        return List.of("n1", "n2", "n3").stream()
                .filter(name -> !name.equals(one) && !name.equals(other))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitVoter(Cluster cluster, String name) {
        String id = cluster.replica(name).core().raft.id();
        Cluster.await(name + " to vote", () -> {
            Quorum quorum = quorum(cluster, name);
            return quorum.voters().contains(id) && quorum.previous().isEmpty();
        });
    }

    private static void awaitReplacing(Cluster cluster, String leader, String name) {
        Cluster.await(
                "the replacement to be reported",
                () -> replacing(cluster, leader).contains(name));
    }

    private static List<String> replacing(Cluster cluster, String leader) {
        return Cluster.get(cluster.replica(leader).localCalls().status()).getMembersBeingReplacedList();
    }

    private static Quorum quorum(Cluster cluster, String member) {
        return Quorum.of(cluster.replica(member).core().raft.division().getRaftConf());
    }

    private static MembershipChange add(PeerAddress address) {
        return MembershipChange.newBuilder()
                .setAddLearner(AddLearnerChange.newBuilder()
                        .setName(address.name())
                        .setRaftEndpoint(address.raftEndpoint())
                        .setClientEndpoint(address.clientEndpoint()))
                .build();
    }
}
