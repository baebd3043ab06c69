package dev.store.server.kernel.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.v1.ClientLoad;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ThirdPartyServices;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.peer.ClusterGuard;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.settings.ClientSettings;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a real port whose event loop for clients is held up. */
@Timeout(120)
class AdmissionTest {
    private static final UUID CLUSTER = new UUID(0, 1);

    private final NodeThreads threads = new NodeThreads();
    private final Endpoint listen = new Endpoint("127.0.0.1", TestCluster.freePort());
    private final Duration minute = Duration.ofMinutes(1);
    private final GrpcPort port = new GrpcPort(
                    new ClientSettings(listen, listen, 10, 1_000, minute, minute, minute),
                    threads.eventLoops(),
                    1 << 20,
                    Authorizer.open())
            .enableTriage(threads);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void stop() {
        released.complete(true);
        threads.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberConnectsAndIsServedWhileClientsWait(boolean encrypted, @TempDir Path directory) throws Exception {
        NodeTls tls = encrypted ? tls(directory) : null;
        if (tls != null) {
            port.enableTls(tls);
        }
        Server server = port.addInternal(new MemberGrpc.MemberImplBase() {
                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
                        call.onNext(StatusResponse.newBuilder().setName("n1").build());
                        call.onCompleted();
                    }
                })
                .start();
        threads.eventLoops().forEach(loop -> loop.execute(released::join));
        try (GrpcMembers members = new GrpcMembers(
                threads.eventLoops(),
                threads.memberLoop(),
                new ClusterGuard(CLUSTER, "n2"),
                new PeerSettings(minute, minute, minute),
                tls)) {
            assertThat(members.at(listen.toString()).status().get().getName()).isEqualTo("n1");

            assertThat(Stream.generate(port.load()::check).limit(5))
                    .endsWith(ClientLoad.CLIENT_LOAD_UNSPECIFIED, ClientLoad.CLIENT_LOAD_DELAYED);
            released.complete(true);
            TestCluster.await("the end of the delay", () -> port.load().check() == ClientLoad.CLIENT_LOAD_UNSPECIFIED);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void anOperatorIsServedWhileClientsWait() throws Exception {
        Server server = port.add(ThirdPartyServices.open(
                        new HealthStatusManager().getHealthService().bindService()))
                .start();
        threads.eventLoops().forEach(loop -> loop.execute(released::join));
        ManagedChannel channel = NettyChannelBuilder.forAddress(listen.host(), listen.port())
                .usePlaintext()
                .flowControlWindow(Lane.OPERATOR.windowBytes())
                .build();
        try {
            assertThat(HealthGrpc.newFutureStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                    .succeedsWithin(minute);
        } finally {
            released.complete(true);
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void aConnectionWaitsFromItsFirstBytesUntilItsEventLoopServesIt() throws Exception {
        Server server = port.start();
        threads.eventLoops().forEach(loop -> loop.execute(released::join));
        try (Socket client = new Socket(listen.host(), listen.port())) {
            TestCluster.await("the connection", () -> port.connectionTable().size() == 1);
            assertThat(port.load().connectionsWait()).isFalse();

            client.getOutputStream().write('P');
            TestCluster.await("the wait", port.load()::connectionsWait);

            released.complete(true);
            TestCluster.await("the end of the wait", () -> !port.load().connectionsWait());
        } finally {
            released.complete(true);
            server.shutdownNow();
        }
    }

    private static @Nullable NodeTls tls(Path directory) {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("n1", "CN=n1", List.of("n1.member.store"));
        return NodeTls.open(TestProduct.settings(ca.settings("n1", "require")).tls(), "n1");
    }

    @Test
    void aClientTakesThePlaceOfASilentConnection() throws Exception {
        Server server = port.add(ThirdPartyServices.open(
                        new HealthStatusManager().getHealthService().bindService()))
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(listen.host(), listen.port())
                .usePlaintext()
                .build();
        try (Socket silent = new Socket(listen.host(), listen.port())) {
            TestCluster.await("the connection", () -> port.connectionTable().size() == 1);
            long places = Stream.generate(port.connectionTable()::tryOpen)
                    .takeWhile(opened -> opened)
                    .count();

            assertThat(HealthGrpc.newFutureStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                    .succeedsWithin(minute);

            assertThat(silent.getInputStream().read()).isNegative();
            assertThat(port.connectionTable().size()).isEqualTo(places + 1);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
