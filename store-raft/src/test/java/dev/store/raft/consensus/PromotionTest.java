package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Regression test for a deadlock of Ratis when a learner is promoted. */
@Timeout(120)
class PromotionTest {
    @Test
    void aLearnerWhoseElectionTimerFiresDuringItsPromotionDoesNotDeadlock(@TempDir Path directory) throws IOException {
        try (Cluster cluster = Cluster.start(directory, 1)) {
            cluster.putWithRetries("n1", "k", "v");
            RaftPort leader = cluster.replica("n1").core().raft;
            RaftPort learner =
                    cluster.start(cluster.address("n2"), List.of()).replica().core().raft;
            PeerAddress address = cluster.address("n2");
            Cluster.get(cluster.replica("n1")
                    .changeMembership(MembershipChange.newBuilder()
                            .setAddLearner(AddLearnerChange.newBuilder()
                                    .setName("n2")
                                    .setRaftEndpoint(address.raftEndpoint())
                                    .setClientEndpoint(address.clientEndpoint()))
                            .build()));
            cluster.putWithRetries("n1", "k", "w");
            Cluster.await(
                    "the write on the learner",
                    () -> cluster.readLocal("n2", "k").equals("w"));
            cluster.stop("n1");

            boolean promoted =
                    Cluster.get(CompletableFuture.supplyAsync(() -> promoteWhileTheTimerWaits(leader, learner)));

            assertThat(promoted).isTrue();
        }
    }

    /** Holds the server's lock, as an append does, until the timer's thread waits for it. */
    private static boolean promoteWhileTheTimerWaits(RaftPort leader, RaftPort learner) {
        RaftServer.Division division = learner.division();
        synchronized (division) {
            Thread timer = (Thread)
                    ((Optional<?>) RatisInternals.call(RatisInternals.call(division, "getRole"), "getFollowerState"))
                            .orElseThrow();
            Cluster.await("the election timer", () -> timer.getState() == Thread.State.BLOCKED);
            try {
                var _ = learner.server().appendEntriesAsync(promotion(leader, learner));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return division.getInfo().isFollower();
        }
    }

    private static AppendEntriesRequestProto promotion(RaftPort leader, RaftPort learner) {
        RaftServer.Division division = learner.division();
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        learner.members()
                .forEach(member -> voters.addPeers(
                        RaftPort.as(RaftPeerRole.FOLLOWER, member).getRaftPeerProto()));
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.self().toByteString())
                        .setReplyId(learner.self().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getGroup().getGroupId().toByteString())))
                .setLeaderTerm(last.getTerm())
                .setPreviousLog(last.toProto())
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(last.getTerm())
                        .setIndex(last.getIndex() + 1)
                        .setConfigurationEntry(voters))
                .build();
    }
}
