package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.network.TcpProxy;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests connections between members that break or stop carrying data, with a proxy in front of each Raft port. */
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class LostConnectionsTest {
    private final Map<String, TcpProxy> proxies = new HashMap<>();
    private Cluster cluster;
    private int rounds;
    private String leader;
    private String follower;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = new Cluster(directory);
        Map<String, Integer> ports = new HashMap<>();
        for (String name : new String[] {"n1", "n2", "n3"}) {
            int port = Cluster.freePort();
            TcpProxy proxy = TcpProxy.to(port);
            ports.put(name, port);
            proxies.put(name, proxy);
            cluster.addresses.put(name, new PeerAddress(name, proxy.endpoint(), "client-of-" + name + ":1"));
        }
        cluster.tuning = options -> new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                new ReplicaOptions.Location(
                        options.dataDirectory(),
                        "127.0.0.1:" + ports.get(options.self().name())),
                // No election may interfere, however busy the machine is.
                new ReplicaOptions.Timings(Duration.ofSeconds(3), Duration.ofSeconds(5), Cluster.TIMEOUT),
                options.storage(),
                options.batching());
        cluster.start(3);
    }

    @BeforeEach
    void catchUp() {
        cluster.partition().heal();
        String round = "round " + ++rounds;
        cluster.putWithRetries(cluster.leader(), "first", round);
        leader = cluster.leader();
        follower = cluster.follower();
        for (String member : cluster.nodes.keySet()) {
            Cluster.await(
                    "the first write", () -> cluster.readLocal(member, "first").equals(round));
        }
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        for (TcpProxy proxy : proxies.values()) {
            proxy.close();
        }
    }

    @Test
    void aFollowerWhoseConnectionsHangIsReachedOnNewOnes() {
        proxy(follower).silence();

        cluster.putWithRetries(leader, "after silence", "v");

        Cluster.await(
                "the write on the follower",
                () -> cluster.readLocal(follower, "after silence").equals("v"));
        assertThat(cluster.read(follower, "after silence")).isEqualTo("v");
    }

    @Test
    void anAcknowledgementThatWasLostWithItsConnectionIsRequestedAgain() throws IOException {
        cluster.nodes.keySet().stream()
                .filter(name -> !name.equals(leader) && !name.equals(follower))
                .forEach(cluster.partition()::starve);
        long term = division(leader).getInfo().getCurrentTerm();
        long next = log(leader).getNextIndex();
        proxy(follower).dropReplies();
        var put = cluster.replica(leader).propose(Cluster.put("second", "v"));
        Cluster.await("the entry on the follower", () -> log(follower).getFlushIndex() >= next);

        proxy(follower).drop();

        assertThat(Cluster.get(put).hasFailure()).isFalse();
        assertThat(division(leader).getInfo().getCurrentTerm()).isEqualTo(term);
    }

    @Test
    void anEntryThatArrivesAgainOnANewStreamIsAcknowledgedOnlyWhenItIsSynced() throws IOException {
        RaftLog log = log(follower);
        Object writer = RatisInternals.read(log, log.getClass(), "fileLogWorker");
        ManagedChannel channel = NettyChannelBuilder.forTarget(proxy(follower).endpoint())
                .usePlaintext()
                .build();
        Replies replies = new Replies(log);
        long index;
        try {
            // The log writer needs this lock after each sync, so it blocks after one more entry.
            synchronized (RatisInternals.read(writer, writer.getClass(), "writeTasks")) {
                cluster.put(leader, "stalls the writer", "v");
                Cluster.await(
                        "the last sync",
                        () -> log.getFlushIndex() >= log(leader).getLastCommittedIndex());
                index = log.getFlushIndex() + 1;
                cluster.put(leader, "second", "v");
                Cluster.await("the entry in the follower's cache", () -> log.getNextIndex() > index);

                var stream = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(replies);
                stream.onNext(request(index).addEntries(log(leader).get(index)).build());
                stream.onNext(request(index).build());
                Cluster.get(replies.heartbeat);
            }
            assertThat(Cluster.get(replies.syncedWhenAcknowledged)).isGreaterThanOrEqualTo(index);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void anOldEntryThatArrivesAgainDoesNotUndoALaterMembershipChange() throws IOException {
        RaftLog log = log(follower);
        Object writer = RatisInternals.read(log, log.getClass(), "fileLogWorker");
        ManagedChannel channel = NettyChannelBuilder.forTarget(proxy(follower).endpoint())
                .usePlaintext()
                .build();
        Replies replies = new Replies(log);
        long change;
        try {
            // While the writer is blocked, the follower commits nothing, and so accepts the old entry.
            synchronized (RatisInternals.read(writer, writer.getClass(), "writeTasks")) {
                cluster.put(leader, "stalls the writer", "v");
                Cluster.await(
                        "the last sync",
                        () -> log.getFlushIndex() >= log(leader).getLastCommittedIndex());
                long index = log.getFlushIndex() + 1;
                cluster.put(leader, "before the change", "v");
                change = raiseLeadersPriority();
                Cluster.await("the change in the follower's cache", () -> log.getNextIndex() > change);

                var stream = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(replies);
                stream.onNext(request(index).addEntries(log(leader).get(index)).build());
                stream.onNext(request(index).build());
                Cluster.get(replies.heartbeat);
            }
            Cluster.get(replies.syncedWhenAcknowledged);
            assertThat(division(follower).getRaftConf().getLogEntryIndex()).isGreaterThanOrEqualTo(change);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Changes the configuration without changing the members, and returns its log index. */
    private long raiseLeadersPriority() throws IOException {
        RaftPort raft = cluster.replica(leader).core().raft;
        List<RaftPeer> members = raft.members().stream()
                .map(member -> RaftPeer.newBuilder(member)
                        .setPriority(member.getId().equals(raft.self()) ? 100 : 0)
                        .build())
                .toList();
        var change = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInNewConf(members)
                .build();
        assertThat(Cluster.get(raft.setConfiguration(change)).isSuccess()).isTrue();
        return raft.division().getRaftConf().getLogEntryIndex();
    }

    private AppendEntriesRequestProto.Builder request(long index) {
        RaftServer.Division from = division(leader);
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(from.getId().toByteString())
                        .setReplyId(division(follower).getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(from.getGroup().getGroupId().toByteString())))
                .setLeaderTerm(from.getInfo().getCurrentTerm())
                .setPreviousLog(from.getRaftLog().getTermIndex(index - 1).toProto());
    }

    private TcpProxy proxy(String member) {
        return Objects.requireNonNull(proxies.get(member));
    }

    private RaftServer.Division division(String member) {
        return cluster.replica(member).core().raft.division();
    }

    private RaftLog log(String member) {
        return division(member).getRaftLog();
    }

    /** Records how far the follower's log was synced when its acknowledgement arrived. */
    private static final class Replies implements StreamObserver<AppendEntriesReplyProto> {
        final CompletableFuture<Boolean> heartbeat = new CompletableFuture<>();
        final CompletableFuture<Long> syncedWhenAcknowledged = new CompletableFuture<>();
        private final RaftLog log;

        Replies(RaftLog log) {
            this.log = log;
        }

        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            if (reply.getIsHearbeat()) {
                heartbeat.complete(true);
            } else if (reply.getResult() == AppendResult.SUCCESS) {
                syncedWhenAcknowledged.complete(log.getFlushIndex());
            } else {
                onError(new IllegalStateException("rejected: " + reply));
            }
        }

        @Override
        public void onError(Throwable failure) {
            heartbeat.completeExceptionally(failure);
            syncedWhenAcknowledged.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
