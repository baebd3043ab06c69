package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.StoreNameResolverProvider;
import dev.store.server.testing.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests that grpc-java channels on {@code store:///SERVICE} choose the same instances as Store's balancers. */
@Timeout(60)
@ResourceLock("store name resolver")
@Tag("slow")
class ServiceChannelTest {
    @TempDir
    Path directory;

    private final Map<String, Integer> calls = new ConcurrentHashMap<>();
    private final List<Server> servers = new ArrayList<>();
    private volatile String hangs = "";
    private TestCluster cluster;
    private StoreClient store;
    private StoreNameResolverProvider provider;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of());
        store = cluster.node(0).connect();
        provider = new StoreNameResolverProvider(store);
        NameResolverRegistry.getDefaultRegistry().register(provider);
    }

    @AfterEach
    void stop() {
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
        servers.forEach(Server::shutdownNow);
        store.close();
        cluster.close();
    }

    private void serve(String id, String version, int weight) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new HealthGrpc.HealthImplBase() {
                    @Override
                    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
                        calls.merge(id, 1, Integer::sum);
                        if (id.equals(hangs)) {
                            return;
                        }
                        out.onNext(HealthCheckResponse.getDefaultInstance());
                        out.onCompleted();
                    }
                })
                .build()
                .start();
        servers.add(server);
        store.services()
                .register(Registration.of("s", "h", id)
                        .address("127.0.0.1")
                        .port("grpc", server.getPort())
                        .persistent()
                        .version(version)
                        .weight(weight))
                .join();
    }

    private static Status call(ManagedChannel channel) {
        return call(channel, Duration.ofSeconds(5));
    }

    private static Status call(ManagedChannel channel, Duration atMost) {
        try {
            var _ = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(atMost)
                    .check(HealthCheckRequest.getDefaultInstance());
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private Map<String, Integer> spread(ManagedChannel channel, int count) {
        calls.clear();
        for (int i = 0; i < count; i++) {
            assertThat(call(channel).isOk()).isTrue();
        }
        return Map.copyOf(calls);
    }

    @Test
    void callsFollowVersionAndWeightAndSkipDrainingInstances() throws IOException {
        serve("light", "1", 100);
        serve("heavy", "1", 300);
        serve("next", "2", 100);
        store.services().setPolicy("s", Policy.DEFAULT.defaultVersion("1")).join();
        ManagedChannel channel =
                NettyChannelBuilder.forTarget("store:///s").usePlaintext().build();
        try {
            TestCluster.await("both are connected", () -> spread(channel, 8).size() == 2);
            assertThat(spread(channel, 400)).isEqualTo(Map.of("light", 100, "heavy", 300));

            store.services().drain("s", "h", "light", true).join();
            store.services().drain("s", "h", "heavy", true).join();
            TestCluster.await("no instance is left", () -> !call(channel).isOk());
            assertThat(call(channel).getDescription()).contains("no available instance");

            store.services().drain("s", "h", "light", false).join();
            TestCluster.await("one is back", () -> call(channel).isOk());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void hungInstanceIsEjectedTemporarily() throws IOException {
        serve("a", "", 100);
        serve("b", "", 100);
        serve("hung", "", 100);
        store.services()
                .setPolicy("s", Policy.DEFAULT.ejection(Duration.ofMinutes(5)))
                .join();
        ManagedChannel channel =
                NettyChannelBuilder.forTarget("store:///s").usePlaintext().build();
        try {
            TestCluster.await("all are connected", () -> spread(channel, 6).size() == 3);
            calls.clear();
            hangs = "hung";
            // On a busy machine, a call can time out before it arrives, so the instance may see fewer than five.
            TestCluster.await(
                    "the ejection",
                    () -> IntStream.range(0, 12)
                            .allMatch(i -> call(channel, Duration.ofSeconds(1)).isOk()));
            assertThat(calls.get("hung")).isBetween(1, 5);
            assertThat(spread(channel, 60)).doesNotContainKey("hung");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void channelMayKeepItsOwnConfigAndBalancing() throws IOException {
        serve("a", "", 100);
        serve("b", "", 100);
        ManagedChannel channel = NettyChannelBuilder.forTarget("store:///s?balancing=channel")
                .defaultLoadBalancingPolicy("pick_first")
                .defaultServiceConfig(
                        Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "timeout", "0.000001s"))))
                .usePlaintext()
                .build();
        try {
            assertThat(call(channel).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        } finally {
            channel.shutdownNow();
        }
        ManagedChannel first = NettyChannelBuilder.forTarget("store:///s?balancing=channel")
                .defaultLoadBalancingPolicy("pick_first")
                .usePlaintext()
                .build();
        try {
            assertThat(spread(first, 20)).hasSize(1);
        } finally {
            first.shutdownNow();
        }
    }
}
