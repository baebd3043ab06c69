package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests failures and late messages while a new member catches up. */
@Timeout(120)
class InterruptedCatchUpTest {
    private Cluster cluster;
    private RaftPort leader;
    private RaftPort learner;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = Cluster.start(directory, 1);
        cluster.putWithRetries("n1", "k", "v");
        leader = cluster.replica("n1").core().raft;
        learner = cluster.start(cluster.address("n2"), List.of()).replica().core().raft;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aNewMemberDoesNotCountAsCaughtUpBecauseItsAppenderFailed() {
        AtomicInteger failures = new AtomicInteger();
        AtomicBoolean addedWithoutEntries = new AtomicBoolean();
        cluster.partition().beforeSending(request -> {
            if (request instanceof AppendEntriesRequestProto append
                    && RaftIds.name(append.getServerRequest().getReplyId().toStringUtf8())
                            .equals("n2")) {
                if (failures.getAndIncrement() == 0) {
                    throw new IllegalStateException("injected failure of the appender");
                }
                if (leader.members().size() == 2
                        && learner.division().getRaftLog().getNextIndex() == 0) {
                    addedWithoutEntries.set(true);
                }
            }
        });

        Cluster.get(addLearner());

        assertThat(learner.division().getRaftLog().getNextIndex()).isPositive();
        assertThat(addedWithoutEntries).isFalse();
        assertThat(failures).hasValueGreaterThan(1);
    }

    @Test
    void aLatePartOfASnapshotDoesNotUndoAMembershipChange() throws IOException {
        LogEntryProto firstConfiguration = leader.division().getRaftLog().get(0);
        assertThat(firstConfiguration.hasConfigurationEntry()).isTrue();
        Cluster.get(addLearner());
        cluster.putWithRetries("n1", "k", "w");
        Cluster.await(
                "the write on the learner", () -> cluster.readLocal("n2", "k").equals("w"));
        RaftConfiguration current = learner.division().getRaftConf();
        long term = learner.division().getInfo().getCurrentTerm();

        var deposed = learner.server().installSnapshot(part(term - 1, 1_000, firstConfiguration));
        assertThat(learner.division().getRaftConf()).as("after %s", deposed).isEqualTo(current);

        var installed = learner.server().installSnapshot(part(term, 1, firstConfiguration));
        assertThat(learner.division().getRaftConf()).as("after %s", installed).isEqualTo(current);
    }

    /**
     * A retry that ran under Ratis' lock would wait for another thread that needs the lock, and deadlock the leader.
     */
    @Test
    void whatFollowsAFailedChangeDoesNotRunUnderTheLockOfRatis() {
        cluster.partition().mute("n2");
        CompletableFuture<Boolean> underLock =
                addLearner().handle((added, failure) -> Thread.holdsLock(leader.division()));
        MembershipChange cancel = MembershipChange.newBuilder().setRemove("n2").build();

        Cluster.await("the change to be canceled", () -> {
            var _ = Cluster.get(cluster.replica("n1").changeMembership(cancel).handle((removed, failure) -> true));
            return underLock.isDone();
        });

        assertThat(underLock.join()).isFalse();
    }

    private CompletableFuture<?> addLearner() {
        PeerAddress address = cluster.address("n2");
        return cluster.replica("n1")
                .changeMembership(MembershipChange.newBuilder()
                        .setAddLearner(AddLearnerChange.newBuilder()
                                .setName("n2")
                                .setRaftEndpoint(address.raftEndpoint())
                                .setClientEndpoint(address.clientEndpoint()))
                        .build());
    }

    private InstallSnapshotRequestProto part(long term, long snapshotIndex, LogEntryProto configuration) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.self().toByteString())
                        .setReplyId(learner.self().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(leader.division().getGroup().getGroupId().toByteString())))
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndex.valueOf(term, snapshotIndex).toProto()))
                .setLastRaftConfigurationLogEntryProto(configuration)
                .build();
    }
}
