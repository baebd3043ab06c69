package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import dev.store.api.v1.XdsGrpc;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.xds.XdsNameResolverProvider;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;

/** Tests a real grpc-java client that gets its configuration from a member through xDS. */
@ResourceLock("xDS name resolver")
class GrpcApplicationTest extends OneNode {
    private static final String SCHEME = "xds-test";

    private XdsNameResolverProvider resolvers;

    @BeforeEach
    void bootstrap() throws IOException {
        String file = XdsGrpc.newBlockingStub(node().channel())
                .bootstrap(XdsBootstrapRequest.newBuilder()
                        .setType(XdsClientType.XDS_CLIENT_TYPE_GRPC)
                        .setNode(name())
                        .build())
                .getText();
        resolvers = XdsNameResolverProvider.createForTest(
                SCHEME, new ObjectMapper().readValue(file, new TypeReference<Map<String, Object>>() {}));
        NameResolverRegistry.getDefaultRegistry().register(resolvers);
    }

    @AfterEach
    void cleanUp() {
        NameResolverRegistry.getDefaultRegistry().deregister(resolvers);
    }

    private static ManagedChannel channel(String service) {
        return NettyChannelBuilder.forTarget(SCHEME + ":///" + service)
                .usePlaintext()
                .build();
    }

    private static Instance.Builder instance(String service, String id) {
        return Instance.newBuilder().setService(service).setId(id);
    }

    @Test
    void callsGoToInstancesAsTheyComeAndGo() throws IOException {
        try (GrpcTestBackend a = GrpcTestBackend.start(node(), instance("payments", "a"))) {
            ManagedChannel channel = channel("payments");
            assertThat(GrpcTestBackend.call(channel)).isEqualTo("a");

            try (GrpcTestBackend b = GrpcTestBackend.start(node(), instance("payments", "b"))) {
                Set<String> seen = new HashSet<>();
                TestCluster.await(
                        "calls reach both instances",
                        () -> seen.add(GrpcTestBackend.call(channel)) && seen.size() == 2);

                a.deregister();
                TestCluster.await("calls reach only the remaining instance", () -> {
                    List<String> next = List.of(GrpcTestBackend.call(channel), GrpcTestBackend.call(channel));
                    return next.equals(List.of("b", "b"));
                });
            }
            channel.shutdownNow();
        }
    }

    @Test
    void theCircuitBreakerRejectsExcessConcurrentCalls() throws IOException {
        publish("busy", "breaker: {maxRequests: 1}");
        try (GrpcTestBackend a = GrpcTestBackend.start(node(), instance("busy", "a"))) {
            ManagedChannel channel = channel("busy");
            assertThat(GrpcTestBackend.call(channel)).isEqualTo("a");

            Future<?> first = GrpcTestBackend.hang(channel);

            assertThatThrownBy(() -> GrpcTestBackend.call(channel))
                    .hasMessageStartingWith("UNAVAILABLE: Cluster max concurrent");
            first.cancel(true);
            TestCluster.await("the next call succeeds", () -> succeeds(channel));
            a.deregister();
            channel.shutdownNow();
        }
    }

    private static boolean succeeds(ManagedChannel channel) {
        try {
            return GrpcTestBackend.call(channel).equals("a");
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private void publish(String service, String policy) {
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(policy)))
                        .build());
    }

    @Test
    void aServiceThatIsNotKnownFailsAtOnce() {
        ManagedChannel channel = channel("nobody");
        long start = System.nanoTime();

        assertThatThrownBy(() -> GrpcTestBackend.call(channel))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        // A client that gets no response for a resource waits 15 s for it.
        assertThat(System.nanoTime() - start).isLessThan(10_000_000_000L);
        channel.shutdownNow();
    }

    @Test
    void aHashRingSpansTheZonesOfOnePriority() throws IOException {
        publish("hashed", "{balancing: consistent-hash, hashHeader: user}");
        try (GrpcTestBackend a =
                        GrpcTestBackend.start(node(), instance("hashed", "a").setZone("a"));
                GrpcTestBackend b =
                        GrpcTestBackend.start(node(), instance("hashed", "b").setZone("b"))) {
            ManagedChannel channel = channel("hashed");
            Set<String> seen = new HashSet<>();

            TestCluster.await(
                    "calls without a key reach two instances",
                    () -> seen.add(GrpcTestBackend.call(channel)) && seen.size() == 2);

            assertThat(seen).containsOnly("a", "b");
            a.deregister();
            b.deregister();
            channel.shutdownNow();
        }
    }
}
