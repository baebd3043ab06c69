package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.server.kernel.grpc.ReadinessInterceptor;
import dev.store.server.testing.NoopServerCall;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which calls a node serves before it has any state. */
@Timeout(120)
class ReadinessInterceptorTest {
    private static final GetRequest LOCAL = GetRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRead(ReadOptions.newBuilder().setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE))
            .build();

    @TempDir
    Path directory;

    @Test
    void aJoiningNodeReportsNotReadyInsteadOfEmptyResults() throws IOException {
        try (TestCluster cluster = TestCluster.startGrowing(directory, Map.of())) {
            cluster.node(0)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setPut(Put.newBuilder().setKey(LOCAL.getKey()).setValue(LOCAL.getKey()))
                            .build());
            Node waiting = cluster.startJoining("n2");

            refused(() -> waiting.kv().get(LOCAL));
            refused(() -> waiting.discovery()
                    .resolve(ResolveRequest.newBuilder().setService("web").build()));
            refused(() -> waiting.cluster().members(MembersRequest.getDefaultInstance()));
            assertThat(waiting.maintenance()
                            .status(StatusRequest.getDefaultInstance())
                            .getName())
                    .isEqualTo("n2");

            cluster.node(0)
                    .cluster()
                    .addLearner(AddLearnerRequest.newBuilder()
                            .setName("n2")
                            .setClientEndpoint(waiting.clientEndpoint())
                            .setRaftEndpoint(waiting.raftEndpoint())
                            .build());
            TestCluster.await("the learner is ready", waiting::ready);
            assertThat(waiting.kv().get(LOCAL).getEntry().getValue()).isEqualTo(LOCAL.getKey());
        }
    }

    @Test
    void aFoundingMemberWithoutStateListsTheMembers() {
        MemberAddress one = new MemberAddress(1, "n1", "127.0.0.1:1", "127.0.0.1:2", false);
        MemberAddress two = new MemberAddress(2, "n2", "127.0.0.1:3", "127.0.0.1:4", false);
        ReadinessInterceptor interceptor = new ReadinessInterceptor(
                () -> new ReplicaInfo(
                        1, 1, "n1", MemberRole.MEMBER_ROLE_FOLLOWER, 3, null, 0, -1, -1, false, List.of(one, two)),
                () -> false);
        List<String> admitted = new ArrayList<>();

        call(interceptor, ClusterGrpc.getMembersMethod(), admitted);
        assertThatThrownBy(() -> call(interceptor, KVGrpc.getGetMethod(), admitted))
                .hasMessageContaining("member \"n1\" has no state yet: no leader is known");

        assertThat(admitted).containsExactly("store.v1.Cluster/Members");
    }

    @Test
    void aMemberWithStateAcceptsCallsWithoutALeader() {
        AtomicLong applied = new AtomicLong(-1);
        ReadinessInterceptor interceptor = new ReadinessInterceptor(
                () -> new ReplicaInfo(
                        1, 1, "n1", MemberRole.MEMBER_ROLE_FOLLOWER, 3, null, 0, applied.get(), -1, false, List.of()),
                () -> false);
        List<String> admitted = new ArrayList<>();

        applied.set(7);
        call(interceptor, KVGrpc.getGetMethod(), admitted);

        assertThat(admitted).containsExactly("store.v1.KV/Get");
    }

    @Test
    void aMemberThatLacksAccessControlSendsItsClientsToOtherMembers() {
        ReadinessInterceptor interceptor = new ReadinessInterceptor(
                () -> new ReplicaInfo(1, 1, "n1", MemberRole.MEMBER_ROLE_FOLLOWER, 3, null, 0, 7, 7, false, List.of()),
                () -> true);

        assertThatThrownBy(() -> call(interceptor, KVGrpc.getGetMethod(), new ArrayList<>()))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
    }

    private static <Q, A> void call(
            ReadinessInterceptor interceptor, MethodDescriptor<Q, A> method, List<String> admitted) {
        ServerCall<Q, A> call = new NoopServerCall<>(method);
        var _ = interceptor.interceptCall(call, new Metadata(), (passed, headers) -> {
            admitted.add(passed.getMethodDescriptor().getFullMethodName());
            return new ServerCall.Listener<>() {};
        });
    }

    private static void refused(ThrowingCallable call) {
        StoreException error = GrpcErrors.fromGrpc(catchThrowable(call));
        assertThat(error.code()).as(error.toString()).isEqualTo(ErrorCode.NOT_READY);
        assertThat(error)
                .hasMessageContaining("is waiting to be added")
                .hasMessageContaining("store member add n2 --client");
    }
}
