package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.peer.v1.FollowingRequest;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the behaviour of the client port that does not depend on the service: reflection and the connection limit. */
@Timeout(60)
class ClientPortTest {
    private static final int CONNECTIONS = 3;

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static Node node;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of("client.max-connections", String.valueOf(CONNECTIONS)));
        node = cluster.node(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void reflectionListsTheServicesAndDescribesThem(String version) throws Exception {
        ServerReflectionResponse list = reflect(
                version,
                ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(list.getListServicesResponse().getServiceList())
                .extracting(ServiceResponse::getName)
                .contains(
                        KVGrpc.SERVICE_NAME,
                        WatchGrpc.SERVICE_NAME,
                        LeaseGrpc.SERVICE_NAME,
                        ClusterGrpc.SERVICE_NAME,
                        MaintenanceGrpc.SERVICE_NAME,
                        HealthGrpc.SERVICE_NAME);

        ServerReflectionResponse file = reflect(
                version,
                ServerReflectionRequest.newBuilder()
                        .setFileContainingSymbol(KVGrpc.SERVICE_NAME)
                        .build());
        assertThat(file.getFileDescriptorResponse().getFileDescriptorProtoCount())
                .isPositive();
    }

    @Test
    void aConnectionOverTheLimitIsRejectedUntilAnotherCloses() throws InterruptedException {
        assertThat(status(node.channel())).isEqualTo("n1");
        List<ManagedChannel> others = new ArrayList<>();
        try {
            // A connection that makes only peer calls uses no slot.
            ManagedChannel member = connect(others);
            assertThatThrownBy(
                            () -> MemberGrpc.newBlockingStub(member).following(FollowingRequest.getDefaultInstance()))
                    .hasMessageContaining("cluster of the caller");
            for (int i = 1; i < CONNECTIONS; i++) {
                ManagedChannel channel = connect(others);
                assertThat(status(channel)).isEqualTo("n1");
            }
            ManagedChannel tooMany = connect(others);
            assertThat(status(tooMany))
                    .as("administration is served over the limit")
                    .isEqualTo("n1");
            assertThatThrownBy(() -> get(tooMany)).satisfies(failure -> {
                assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.OVERLOADED);
                assertThat(failure).hasMessageContaining("connections: more than " + CONNECTIONS);
            });

            // Peer calls are still served: this one fails only because it names no cluster.
            assertThatThrownBy(
                            () -> MemberGrpc.newBlockingStub(tooMany).following(FollowingRequest.getDefaultInstance()))
                    .hasMessageContaining("cluster of the caller");

            ManagedChannel gone = others.get(1);
            gone.shutdownNow();
            assertThat(gone.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
            TestCluster.await("the connection that was past the limit is served", () -> isServed(tooMany));

            tooMany.shutdownNow();
            assertThat(tooMany.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
            TestCluster.await("room for one more connection", () -> {
                ManagedChannel next = connect(others);
                try {
                    return get(next);
                } catch (RuntimeException e) {
                    next.shutdownNow();
                    return false;
                }
            });
        } finally {
            others.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static boolean isServed(ManagedChannel channel) {
        try {
            return get(channel);
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private static ManagedChannel connect(List<ManagedChannel> open) {
        ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + node.clientEndpoint())
                .usePlaintext()
                .build();
        open.add(channel);
        return channel;
    }

    private static String status(ManagedChannel channel) {
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Duration.ofSeconds(10))
                .status(StatusRequest.getDefaultInstance())
                .getName();
    }

    private static ServerReflectionResponse reflect(String version, ServerReflectionRequest request) throws Exception {
        CompletableFuture<ServerReflectionResponse> reply = new CompletableFuture<>();
        // The messages of both versions are the same on the wire.
        var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                .build();
        StreamObserver<ServerReflectionRequest> call = ClientCalls.asyncBidiStreamingCall(
                node.channel().newCall(method, CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(ServerReflectionResponse response) {
                        reply.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        call.onNext(request);
        call.onCompleted();
        return reply.get(20, TimeUnit.SECONDS);
    }

    private static boolean get(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build())
                .hasHeader();
    }

    @Test
    void everySubscriptionOfABurstIsServed() {
        try (Context.CancellableContext burst = Context.current().withCancellation()) {
            burst.run(() -> {
                var watches = IntStream.range(0, 500)
                        .mapToObj(i -> node.discovery()
                                .watchServices(WatchServicesRequest.newBuilder()
                                        .setService("s" + i)
                                        .build()))
                        .toList();
                assertThat(watches.stream().map(watch -> watch.next().getComplete()))
                        .containsOnly(true);
            });
        }
    }
}
