package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.consensus.folder.Folders;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.consensus.membership.Membership;
import dev.store.raft.consensus.replication.RaftPort;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.leader.LogAppender;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class MembershipTest {
    @TempDir
    Path folder;

    @Test
    void emptiedMemberComesBackByRemoveAndAdd() throws IOException {
        try (Cluster cluster = Cluster.start(folder, 3, Cluster::tiny)) {
            String lost = cluster.follower();
            String asked = cluster.leader();
            cluster.put(asked, "k", "v");
            cluster.putUntilPurged(asked, 5);
            cluster.stop(lost);
            Folders.delete(folder.resolve(lost));

            change(cluster, asked, MembershipChange.newBuilder().setRemove(lost).build());
            cluster.start(cluster.address(lost), List.of());
            change(cluster, asked, add(cluster.address(lost)));
            assertThat(cluster.replica(lost).info().role()).isEqualTo(MemberRole.MEMBER_ROLE_LEARNER);
            assertThat(cluster.read(lost, "k")).isEqualTo("v");
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setPromote(lost).build());

            Cluster.await(
                    lost + " to be a follower",
                    () -> cluster.replica(lost).info().role() == MemberRole.MEMBER_ROLE_FOLLOWER);
            // It is needed for the majority now.
            String third = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(asked) && !name.equals(lost))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(third);
            cluster.put(asked, "k", "w");
            assertThat(cluster.read(lost, "k")).isEqualTo("w");
            assertThat(cluster.node(lost).parts().fatal).isEmpty();
        }
    }

    /** Ratis stopped sending to every member that was ever a learner when another one could not be reached. */
    @Test
    void memberThatOnceWasALearnerIsStillSentTheLogWhenAnotherCannotBeAdded() throws IOException {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String again = cluster.follower();
            String asked = cluster.leader();
            cluster.put(asked, "k", "v");
            cluster.stop(again);
            Folders.delete(folder.resolve(again));
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setRemove(again).build());
            cluster.start(cluster.address(again), List.of());
            change(cluster, asked, add(cluster.address(again)));
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setPromote(again).build());

            long committed = cluster.log(asked).getCommittedIndex();
            refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(cluster, asked, add("nobody", "127.0.0.1:1", "client-of-nobody:1")));
            cluster.start(cluster.address("n4"), List.of());
            refused(
                    ErrorCode.LEARNER_NOT_READY,
                    () -> change(cluster, asked, add("n4", "127.0.0.1:1", "client-of-n4:1")));
            // Entries are written while the change is under way, or Ratis may wait for ever.
            assertThat(cluster.log(asked).getCommittedIndex()).isGreaterThan(committed);

            String third = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(asked) && !name.equals(again))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(third);
            cluster.putSurely(asked, "k", "w");
            assertThat(cluster.read(again, "k")).isEqualTo("w");
        }
    }

    /** As after a restore: Ratis committed nothing by the second one's word while the third was being added. */
    @Test
    void clusterThatGrowsFromOneMemberTakesWritesWhileTheThirdIsAdded() {
        try (Cluster cluster = Cluster.start(folder, 1)) {
            cluster.leader();
            cluster.start(cluster.address("n2"), List.of());
            change(cluster, "n1", add(cluster.address("n2")));
            change(cluster, "n1", MembershipChange.newBuilder().setPromote("n2").build());
            ReplicaCore core = cluster.replica("n1").core();
            LogAppender second =
                    core.appenders().of(core.raft().division().getRaftConf()).get(0);

            Cluster.await("n2 to count as caught up", () -> !second.getLeaderState()
                    .isFollowerBootstrapping(second.getFollower()));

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

    /** One that joined, and one with which the cluster began. */
    @Test
    void memberThatIsStartedToJoinWithAnEmptyFolderIsPutInItsOldPlace() throws IOException {
        try (Cluster cluster = Cluster.start(folder, 2)) {
            String asked = cluster.leader();
            String other = asked.equals("n1") ? "n2" : "n1";
            cluster.start(cluster.address("n3"), List.of());
            change(cluster, asked, add(cluster.address("n3")));
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setPromote("n3").build());
            cluster.put(asked, "k", "v");

            losesItsDisk(cluster, "n3", asked);
            losesItsDisk(cluster, other, asked);

            cluster.stop("n3");
            cluster.putSurely(asked, "k", "w");
            assertThat(cluster.read(other, "k")).isEqualTo("w");
        }
    }

    private void losesItsDisk(Cluster cluster, String lost, String leader) throws IOException {
        cluster.stop(lost);
        Folders.delete(folder.resolve(lost));
        cluster.start(cluster.address(lost), List.of());

        String id = cluster.replica(lost).core().raft().self().toString();
        Cluster.await(lost + " to vote again", () -> {
            Quorum quorum =
                    Quorum.of(cluster.replica(leader).core().raft().division().getRaftConf());
            return quorum.voters().contains(id) && quorum.previous().isEmpty();
        });
    }

    @Test
    void leaderOfAnOlderVersionMayAddAMemberByItsName() throws IOException {
        try (Cluster cluster = Cluster.start(folder, 1)) {
            cluster.put("n1", "k", "v");
            cluster.start(cluster.address("n2"), List.of());
            RaftPort older = cluster.replica("n1").core().raft();
            RaftPeer named =
                    RaftPort.as(RaftPeerRole.LISTENER, RaftPort.peer(RaftPeerId.valueOf("n2"), cluster.address("n2")));
            var add = SetConfigurationRequest.Arguments.newBuilder()
                    .setServersInNewConf(older.members())
                    .setListenersInNewConf(List.of(named))
                    .build();

            var first = older.setConfiguration(add);
            Cluster.await(
                    "n2 to be told", () -> !cluster.node("n2").parts().fatal.isEmpty());
            assertThat(cluster.node("n2").parts().fatal.get(0)).contains("start it again");
            cluster.stop("n2");
            cluster.restart("n2");
            if (!first.handle((reply, failure) -> failure == null && reply.isSuccess())
                    .join()) {
                assertThat(Cluster.get(older.setConfiguration(add)).isSuccess()).isTrue();
            }

            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }

    /** Votes and what was acknowledged are in a folder, not in a name. */
    @Test
    void oldFolderOfAReplacedMemberIsNotTakenForItsSuccessor() throws IOException {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String replaced = cluster.follower();
            String asked = cluster.leader();
            cluster.put(asked, "before", "v");
            cluster.stop(replaced);
            Path old = folder.resolve("old");
            Files.move(folder.resolve(replaced), old);
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setRemove(replaced).build());
            cluster.start(cluster.address(replaced), List.of());
            change(cluster, asked, add(cluster.address(replaced)));
            change(
                    cluster,
                    asked,
                    MembershipChange.newBuilder().setPromote(replaced).build());
            String away = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(asked) && !name.equals(replaced))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(away);
            cluster.putSurely(asked, "k", "acknowledged by the successor");
            cluster.stop(replaced);
            cluster.stop(asked);

            Files.move(folder.resolve(replaced), folder.resolve("successor"));
            Files.move(old, folder.resolve(replaced));
            cluster.restart(replaced);
            cluster.restart(away);
            long start = System.nanoTime();
            Cluster.await("several elections", () -> {
                assertThat(cluster.replica(away).info().leader()).isNull();
                return System.nanoTime() - start > 4_000_000_000L;
            });
            cluster.restart(asked);

            assertThat(cluster.read(away, "k")).isEqualTo("acknowledged by the successor");
            assertThat(cluster.replica(asked).info().members())
                    .extracting(ReplicaInfo.MemberAddress::name)
                    .containsExactly("n1", "n2", "n3");
        }
    }

    @Test
    void memberThatIsRemovedStopsAndSaysWhy() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String gone = cluster.follower();
            String asked = cluster.leader();
            cluster.put(asked, "k", "v");

            change(cluster, asked, MembershipChange.newBuilder().setRemove(gone).build());

            Cluster.await(
                    gone + " to stop", () -> !cluster.node(gone).parts().fatal.isEmpty());
            assertThat(cluster.node(gone).parts().fatal.get(0)).contains("was removed from the cluster");
            assertThat(cluster.replica(asked).info().members()).hasSize(2);
            cluster.put(asked, "k", "w");
        }
    }

    @Test
    void leaderThatIsRemovedHandsOverFirst() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String gone = cluster.leader();
            String asked = cluster.follower();

            change(cluster, asked, MembershipChange.newBuilder().setRemove(gone).build());

            assertThat(cluster.leader()).isNotEqualTo(gone);
            cluster.put(asked, "k", "w");
        }
    }

    @Test
    void unsafeAndUnknownChangesAreRefused() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String leader = cluster.leader();
            cluster.put(leader, "k", "v");

            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setRemove("nobody").build()));
            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setPromote("n1").build()));
            refused(ErrorCode.MEMBER_EXISTS, () -> change(cluster, leader, add(cluster.address("n1"))));
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> change(cluster, leader, add("Upper Case", "127.0.0.1:1", "client-of-x:1")));
            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> Cluster.get(
                            cluster.replica(leader).transferLeadership(Asker.getDefaultInstance(), "nobody")));
            assertThat(cluster.replica(leader).info().members()).hasSize(3);
        }
    }

    /** The leader's memory of a follower is some heartbeats old: it must ask. */
    @Test
    void voterThatIsNeededCannotBeRemovedRightAfterAnotherDied() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String leader = cluster.leader();
            List<String> others = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(leader))
                    .toList();
            String dead = others.get(0);
            String alive = others.get(1);
            cluster.put(leader, "k", "v");
            cluster.stop(dead);

            assertThatThrownBy(() -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setRemove(alive).build()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSAFE_MEMBERSHIP))
                    .hasMessageContaining("[" + leader + "], who answer, and [" + dead + "], who do not");
            assertThat(cluster.replica(leader).info().members()).hasSize(3);

            change(
                    cluster,
                    leader,
                    MembershipChange.newBuilder().setRemove(dead).build());
            assertThat(cluster.replica(leader).info().members()).hasSize(2);
            cluster.put(leader, "k", "w");
        }
    }

    @Test
    void learnerThatJustDiedCannotVote() {
        try (Cluster cluster = Cluster.start(folder, 1)) {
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
        try (Cluster cluster = Cluster.start(folder, 1, Cluster::entryForEachCommand)) {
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
            Cluster.await("n2 to catch up", () -> {
                try {
                    change(cluster, "n1", promote);
                    return true;
                } catch (StoreException e) {
                    return false;
                }
            });
            assertThat(cluster.read("n2", "k")).isEqualTo("w");
        }
    }

    /** It had received configurations in which it is not, and took itself for one that was removed. */
    @Test
    void joinerThatTheLeaderGaveUpWaitingForStaysAndCanBeAdded() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String asked = cluster.leader();
            String gone = cluster.follower();
            // Each fills most of a message: the joiner gets what is before the second one, but not the last
            // configuration, which it needs to count as caught up.
            cluster.put(asked, "k", "x".repeat(3 << 20));
            long before = cluster.log(asked).getCommittedIndex();
            cluster.put(asked, "k", "y".repeat(3 << 20));
            change(cluster, asked, MembershipChange.newBuilder().setRemove(gone).build());
            cluster.stop(gone);
            cluster.start(cluster.address("n4"), List.of());
            cluster.partition().starve("n4", before);
            CompletableFuture<Void> first = cluster.replica(asked).changeMembership(add(cluster.address("n4")));
            Cluster.await("the first entries", () -> cluster.log("n4").getLastIndex() >= before);
            cluster.partition().isolate("n4", List.of("n1", "n2", "n3"));
            Throwable refusal = catchThrowable(() -> Cluster.get(first));
            // Where the machine had no time for its heartbeats, the leader gave up leading, not waiting.
            assumeThat(cluster.leader()).isEqualTo(asked);
            isRefusal(ErrorCode.LEARNER_NOT_READY, refusal);
            long silent = System.nanoTime();
            Cluster.await(
                    "the silence after which a removed member stops",
                    () -> System.nanoTime() - silent > 4_000_000_000L);
            assertThat(cluster.node("n4").parts().fatal).isEmpty();

            cluster.partition().heal();
            change(cluster, asked, add(cluster.address("n4")));

            assertThat(cluster.read("n4", "k")).startsWith("y");
        }
    }

    /** Ratis gives a new member three election timeouts for its first answer. */
    @Test
    void joinerThatLivesButIsSlowToAnswerIsWaitedForAgain() {
        try (Cluster cluster = Cluster.start(folder, 1)) {
            cluster.put("n1", "k", "v");
            cluster.start(cluster.address("n2"), List.of());
            cluster.partition().mute("n2");
            long start = System.nanoTime();
            CompletableFuture<Void> added = cluster.replica("n1").changeMembership(add(cluster.address("n2")));
            Cluster.await("Ratis to give it up", () -> System.nanoTime() - start > 4_000_000_000L);

            assertThat(added).isNotDone();
            cluster.partition().heal();

            Cluster.get(added);
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }

    @Test
    void leadershipGoesToTheVoterThatIsNamed() {
        try (Cluster cluster = Cluster.start(folder, 3)) {
            String follower = cluster.follower();

            assertThat(cluster.transferLeadership(follower, follower)).isEqualTo(follower);

            assertThat(cluster.leader()).isEqualTo(follower);
            cluster.put("n1", "k", "v");
        }
    }

    private static void change(Cluster cluster, String asked, MembershipChange change) {
        Cluster.get(cluster.replica(asked).changeMembership(change));
    }

    private static MembershipChange add(PeerAddress address) {
        return add(address.name(), address.raftEndpoint(), address.clientEndpoint());
    }

    private static MembershipChange add(String name, String raft, String client) {
        return MembershipChange.newBuilder()
                .setAddLearner(AddLearnerChange.newBuilder()
                        .setName(name)
                        .setRaftEndpoint(raft)
                        .setClientEndpoint(client))
                .build();
    }

    private static void refused(ErrorCode code, ThrowingCallable call) {
        isRefusal(code, catchThrowable(call));
    }

    private static void isRefusal(ErrorCode code, Throwable thrown) {
        assertThat(thrown).isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.code())
                .isEqualTo(code));
    }
}
