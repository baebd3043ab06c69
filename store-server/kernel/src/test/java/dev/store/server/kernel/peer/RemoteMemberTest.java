package dev.store.server.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.RenewedLease;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.testing.EventLoops;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the calls to another member, and the mapping of their errors. */
@Timeout(60)
class RemoteMemberTest {
    private static final UUID CLUSTER = UUID.nameUUIDFromBytes(new byte[] {1});
    private static final UUID OTHER_CLUSTER = UUID.nameUUIDFromBytes(new byte[] {2});
    private static final MemberTerm ASKER = new MemberTerm("n3", 12);
    private static final PeerSettings TIMEOUT =
            new PeerSettings(Duration.ofSeconds(20), Duration.ofSeconds(20), Duration.ofSeconds(20));
    private static final PeerSettings LITTLE_TIMEOUT =
            new PeerSettings(Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(1));

    private final EventLoops loops = new EventLoops();
    private final FakeMember leader = new FakeMember();
    private final GrpcMembers members = new GrpcMembers(loops.group(), new ClusterGuard(CLUSTER, "n1"), TIMEOUT, null);
    private Server server;
    private String endpoint;

    @BeforeEach
    void start() throws IOException {
        Endpoint any = new Endpoint("127.0.0.1", 0);
        ClientSettings settings = new ClientSettings(
                any, any, 10, 10, Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5));
        server = new GrpcPort(settings, loops.group(), 1 << 20, Authorizer.open())
                .checkMembers(new ClusterGuard(CLUSTER, "n1"))
                .addInternal(new MemberService(leader, UnaryOperator.identity()))
                .start();
        endpoint = "127.0.0.1:" + server.getPort();
    }

    @AfterEach
    void stop() {
        members.close();
        server.shutdownNow();
        loops.close();
    }

    @Test
    void callIsNotCanceledWithTheCallOfAClientThatCausedIt() throws Exception {
        MemberCalls remote = members.at(endpoint);
        Context.CancellableContext client = Context.current().withCancellation();
        client.cancel(null);

        CompletableFuture<Long> respond = client.call(() -> remote.readIndex(ASKER));

        assertThat(respond.join()).isEqualTo(41);
    }

    @Test
    void everyCallReachesTheOtherMemberAndReturnsItsResponse() {
        MemberCalls remote = members.at(endpoint);
        Command command = Command.newBuilder().setNamespace("ns").build();

        assertThat(remote.propose(command).join().getRevision()).isEqualTo(7);
        assertThat(leader.proposed).isEqualTo(command);
        assertThat(remote.readIndex(ASKER).join()).isEqualTo(41);
        assertThat(leader.asker).isEqualTo(ASKER);
        assertThat(remote.currentTerm().join()).isEqualTo(new MemberTerm("other", 9));
        assertThat(remote.followerStatus().join()).isEqualTo(new FollowerStatus("other", 9, "leader", 301, 8, 77));
        assertThat(remote.keepAlive("ns", List.of(5L, 6L)).join().getLeasesList())
                .extracting(RenewedLease::getLeaseId)
                .containsExactly(5L, 6L);
        assertThat(remote.timeToLive("ns", 5).join().getRemainingMs()).isEqualTo(5);
        remote.changeMembership(MembershipChange.newBuilder().setRemove("n9").build())
                .join();
        assertThat(leader.change.getRemove()).isEqualTo("n9");
        assertThat(remote.transferLeadership(Asker.getDefaultInstance(), "n2").join())
                .isEqualTo("n2");
        assertThat(remote.status().join().getName()).isEqualTo("other");
        assertThat(remote.stateHashes().join()).isEqualTo(StateHashes.getDefaultInstance());
    }

    @Test
    void anErrorOfTheOtherMemberArrivesUnchanged() {
        leader.failure = new StoreException(
                ErrorCode.COMPACTED, "revision: 1 (expected: > 5)", Map.of("compact_revision", "5"), null);

        StoreException failure = failure(members.at(endpoint).propose(Command.getDefaultInstance()));

        assertThat(failure.code()).isEqualTo(ErrorCode.COMPACTED);
        assertThat(failure).hasMessage("revision: 1 (expected: > 5)");
        assertThat(failure.details()).containsEntry("compact_revision", "5");
    }

    @Test
    void aMemberThatIsDownSurelyDidNothing() throws Exception {
        // The port accepts connections until it is closed, and a call on such a connection may have been executed.
        server.shutdownNow().awaitTermination();

        StoreException failure = failure(members.at(endpoint).propose(Command.getDefaultInstance()));

        assertThat(failure.code()).isEqualTo(ErrorCode.UNREACHABLE);
        assertThat(failure).hasMessageContaining("member at " + endpoint);
    }

    @Test
    void aProposalThatTimesOutMayHaveBeenApplied() {
        leader.hangs = true;
        try (GrpcMembers hasty =
                new GrpcMembers(loops.group(), new ClusterGuard(CLUSTER, "n1"), LITTLE_TIMEOUT, null)) {
            MemberCalls remote = hasty.at(endpoint);

            assertThat(failure(remote.propose(Command.getDefaultInstance())).code())
                    .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            assertThat(failure(remote.readIndex(ASKER)).code()).isEqualTo(ErrorCode.UNREACHABLE);
        }
    }

    @Test
    void aProposalWhoseConnectionBreaksMayHaveBeenApplied() {
        leader.hangs = true;
        CompletableFuture<CommandResult> proposal = members.at(endpoint).propose(Command.getDefaultInstance());
        leader.received.join();
        server.shutdownNow();

        assertThat(failure(proposal).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    @Test
    void aConnectionThatClosesWhileTheRequestIsWrittenIsLost() {
        ManagedChannel channel = Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
                .intercept(new ClosedDuringWrite())
                .build();
        RemoteMember.Connection connection =
                new RemoteMember.Connection(channel, loops.group().next());
        try {
            MemberCalls remote =
                    new RemoteMember(endpoint, connection, connection, new ClusterGuard(CLUSTER, "n1"), TIMEOUT);

            assertThat(failure(remote.propose(Command.getDefaultInstance())).code())
                    .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
            assertThat(failure(remote.readIndex(ASKER)).code()).isEqualTo(ErrorCode.UNREACHABLE);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aMemberOfAnotherClusterIsRefused() {
        try (GrpcMembers strangers =
                new GrpcMembers(loops.group(), new ClusterGuard(OTHER_CLUSTER, "n1"), TIMEOUT, null)) {
            StoreException failure = failure(strangers.at(endpoint).propose(Command.getDefaultInstance()));

            assertThat(failure.code()).isEqualTo(ErrorCode.UNREACHABLE);
            assertThat(failure).hasMessageContaining("cluster of the caller: " + OTHER_CLUSTER);
            assertThat(leader.proposed).isNull();
        }
    }

    @Test
    void connectionsToGoneMembersAreClosedAndOthersKept() {
        MemberCalls before = members.at(endpoint);

        members.retain(java.util.Set.of(endpoint));
        assertThat(members.at(endpoint)).isSameAs(before);

        members.retain(java.util.Set.of());
        assertThat(members.at(endpoint)).isNotSameAs(before);
        assertThat(members.at(endpoint).readIndex(ASKER).join()).isEqualTo(41);
    }

    private static StoreException failure(CompletableFuture<?> call) {
        assertThatThrownBy(call::join).isNotNull();
        return GrpcErrors.fromGrpc(call.handle((respond, failure) -> failure).join());
    }

    /** Ends each call with the status that grpc-netty reports if a write is the first to notice a closed connection. */
    private static final class ClosedDuringWrite implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new ClientInterceptors.CheckedForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                protected void checkedStart(Listener<R> listener, Metadata headers) {
                    throw Status.UNKNOWN
                            .withDescription("channel closed")
                            .withCause(new ClosedChannelException())
                            .asRuntimeException();
                }
            };
        }
    }

    /** A fake member whose responses the test sets. */
    private static final class FakeMember implements MemberCalls {

        private final CompletableFuture<Void> received = new CompletableFuture<>();
        private volatile @Nullable Command proposed;
        private volatile MembershipChange change = MembershipChange.getDefaultInstance();
        private volatile @Nullable MemberTerm asker;
        private volatile @Nullable StoreException failure;
        private volatile boolean hangs;

        private <T> CompletableFuture<T> respond(T value) {
            received.complete(null);
            if (hangs) {
                return new CompletableFuture<>();
            }
            return failure == null ? CompletableFuture.completedFuture(value) : CompletableFuture.failedFuture(failure);
        }

        @Override
        public CompletableFuture<HealthReport> exchangeHealth(HealthReport caller) {
            return CompletableFuture.completedFuture(caller);
        }

        @Override
        public CompletableFuture<CommandResult> propose(Command command) {
            proposed = command;
            return respond(CommandResult.newBuilder().setRevision(7).build());
        }

        @Override
        public CompletableFuture<Long> readIndex(MemberTerm memberTerm) {
            asker = memberTerm;
            return respond(41L);
        }

        @Override
        public CompletableFuture<MemberTerm> currentTerm() {
            return respond(new MemberTerm("other", 9));
        }

        @Override
        public CompletableFuture<FollowerStatus> followerStatus() {
            return respond(new FollowerStatus("other", 9, "leader", 301, 8, 77));
        }

        @Override
        public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
            KeepAliveReply.Builder reply = KeepAliveReply.newBuilder();
            leaseIds.forEach(id -> reply.addLeases(RenewedLease.newBuilder().setLeaseId(id)));
            return respond(reply.build());
        }

        @Override
        public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
            return respond(TimeToLiveReply.newBuilder().setRemainingMs(leaseId).build());
        }

        @Override
        public CompletableFuture<Void> changeMembership(MembershipChange wanted) {
            change = wanted;
            return respond(true).thenAccept(ok -> {});
        }

        @Override
        public CompletableFuture<String> transferLeadership(Asker asker, String name) {
            return respond(name);
        }

        @Override
        public CompletableFuture<StatusResponse> status() {
            return respond(StatusResponse.newBuilder().setName("other").build());
        }

        @Override
        public CompletableFuture<StateHashes> stateHashes() {
            return respond(StateHashes.getDefaultInstance());
        }
    }
}
