package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.XdsGrpc;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a proxy that connects, and a read of the history, while the member's in-memory views are behind its applied state. */
@Timeout(120)
class LaggingViewsTest {
    private final CompletableFuture<Void> resume = new CompletableFuture<>();

    @Test
    void theHistoryHasACanaryReleaseThatWasStartedBefore(@TempDir Path directory) throws Exception {
        withBlockingView(directory, channel -> {
            ConfigKey key =
                    ConfigKey.newBuilder().setGroup("shop").setName("fees").build();
            var config = ConfigGrpc.newBlockingStub(channel);
            ConfigHistoryRequest history =
                    ConfigHistoryRequest.newBuilder().setKey(key).build();
            var _ = ConfigGrpc.newFutureStub(channel)
                    .startGray(ConfigStartGrayRequest.newBuilder()
                            .setDraft(ConfigDraft.newBuilder().setKey(key).setContent(ByteString.copyFromUtf8("1")))
                            .setRule(ConfigGrayRule.newBuilder().setPercent(10))
                            .build());

            TestCluster.await("the entry", () -> catchThrowable(() -> config.history(history)) == null);

            assertThat(config.history(history).getGray().getVersion()).isEqualTo(1);
        });
    }

    @Test
    void theFirstResponseIncludesAGatewayThatWasPublishedBefore(@TempDir Path directory) throws Exception {
        withBlockingView(directory, channel -> {
            publish(channel, "blocks-the-views");
            publish(channel, "shop");
            var proxy = ScriptedClient.stateOfTheWorld(channel);
            proxy.send(ScriptedClient.subscribe(ResourceKind.LISTENER).toBuilder()
                    .setNode(Node.newBuilder()
                            .setId("proxy")
                            .setUserAgentName("envoy")
                            .setMetadata(Structs.of("namespace", Values.of("shop"), "gateway", Values.of("edge"))))
                    .build());
            TestCluster.await(
                    "the proxy's stream",
                    () -> XdsGrpc.newBlockingStub(channel)
                                    .listClients(ListXdsClientsRequest.getDefaultInstance())
                                    .getClientsCount()
                            == 1);
            resume.complete(null);

            assertThat(proxy.next().getResourcesList()).hasSize(1);
        });
    }

    private void withBlockingView(Path directory, ThrowingConsumer<Channel> test) throws Exception {
        Map<String, String> flags = Map.of(
                "http.listen",
                "",
                "peer.read-timeout",
                "1m",
                "node.data",
                directory.toString(),
                "client.listen",
                "127.0.0.1:" + TestCluster.freePort(),
                "raft.listen",
                "127.0.0.1:" + TestCluster.freePort());
        try (StoreServer node = StoreServer.start(
                TestProduct.PRODUCT,
                TestProduct.settings(flags),
                (reason, cause) -> {},
                List.of(new BlockingModule()))) {
            TestCluster.await("a leader", () -> node.replica().info().ready());
            ManagedChannel channel = NettyChannelBuilder.forTarget("127.0.0.1:" + node.clientPort())
                    .usePlaintext()
                    .build();
            try {
                test.accept(channel);
            } finally {
                resume.complete(null);
                channel.shutdownNow();
            }
        }
    }

    private static void publish(Channel channel, String namespace) {
        var _ = ConfigGrpc.newBlockingStub(channel)
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.gateway")
                                        .setName("edge"))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(
                                        "listener: {port: 80}\nhost: {name: a, route: {response: {}}}")))
                        .build());
    }

    private final class BlockingModule implements ServerModule {
        @Override
        public List<RecordView> views() {
            return List.of(new BlockingView());
        }

        @Override
        public void open(ServerContext context, Ports ports) {}
    }

    /** A view that holds up the thread of all views at the first change of a configuration entry. */
    private final class BlockingView implements RecordView {
        private final ViewMemory memory = ViewMemory.part("test", 64);

        @Override
        public void apply(long revision, List<RecordChange> changes) {
            resume.join();
        }

        /** Puts it before the view of the configuration. */
        @Override
        public boolean feedsOthers() {
            return true;
        }

        @Override
        public Set<RecordKind> kinds() {
            return Set.of(RecordKind.CONFIG);
        }

        @Override
        public ViewMemory memory() {
            return memory;
        }

        @Override
        public boolean needsMemory(String namespace, RecordKind kind, Put put) {
            return false;
        }

        @Override
        public void loading() {}

        @Override
        public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {}

        @Override
        public void loaded(long revision) {}
    }
}
