package dev.store.server.mesh.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInUse;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DescribeServiceRequest;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ServiceCaller;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.TrafficGrpc;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the description of a service has its callers and its instances' configuration from all members. */
@Timeout(120)
@Tag("slow")
class ServiceClientsTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(3);

    private final List<SubscribeCall> calls = new ArrayList<>();

    @AfterEach
    void disconnect() {
        calls.forEach(SubscribeCall::close);
    }

    private SubscribeCall connect(int member, SubscriptionCommand.Builder command) throws InterruptedException {
        SubscribeCall call = new SubscribeCall(CLUSTER.get().node(member).channel());
        calls.add(call);
        call.send(command);
        assertThat(call.of(command.getId()).take().hasError()).isFalse();
        return call;
    }

    private static DescribeServiceResponse describe(Predicate<DescribeServiceResponse> expected) {
        AtomicReference<DescribeServiceResponse> last = new AtomicReference<>();
        TestCluster.await("the description", () -> {
            DescribeServiceResponse response = TrafficGrpc.newBlockingStub(
                            CLUSTER.get().node(0).channel())
                    .describeService(DescribeServiceRequest.newBuilder()
                            .setService("shop")
                            .setRead(ReadOptions.getDefaultInstance())
                            .build());
            last.set(response);
            return response.getOmissionsCount() == 0 && expected.test(response);
        });
        return Objects.requireNonNull(last.get());
    }

    @Test
    void theCallersOfAllMembersAndProtocolsAreListed() throws Exception {
        connect(1, SubscribeCall.service(1, CLUSTER.namespace(), "shop"));
        connect(2, SubscribeCall.service(1, CLUSTER.namespace(), "shop"));
        connect(2, SubscribeCall.service(1, CLUSTER.namespace(), "unrelated"));
        var proxy = ScriptedClient.stateOfTheWorld(CLUSTER.get().node(1).channel());
        try {
            proxy.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, CLUSTER.namespace() + "/shop").toBuilder()
                    .setNode(ScriptedClient.node("cart-1"))
                    .build());

            assertThat(describe(shop -> shop.getCallerCount() >= 3).getCallersList())
                    .extracting(ServiceCaller::getXdsClient, ServiceCaller::getCount)
                    .containsExactlyInAnyOrder(tuple("", 2), tuple("cart-1", 1));
        } finally {
            proxy.disconnect();
        }
    }

    @Test
    void theCallersThatIgnoreATrafficPolicyAreCounted() throws Exception {
        connect(1, SubscribeCall.service(1, CLUSTER.namespace(), "shop"));
        assertThat(describe(shop -> shop.getCallerCount() == 1).getCalls().getNotesList())
                .noneMatch(note -> note.contains("ignore"));

        var _ = ConfigGrpc.newBlockingStub(CLUSTER.get().node(0).channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName("shop"))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8("service: shop")))
                        .build());

        assertThat(describe(shop -> shop.getCalls().getNotesList().toString().contains("ignore"))
                        .getCalls()
                        .getNotesList())
                .contains("callers that ignore the traffic policy, and so the shares of its routes: 1");
    }

    @Test
    void instancesAreGroupedByTheVersionThatTheyRun() throws Exception {
        ConfigKey key = ConfigKey.newBuilder().setGroup("shop").setName("fees").build();
        var _ = ConfigGrpc.newBlockingStub(CLUSTER.get().node(0).channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder().setKey(key).setContent(ByteString.copyFromUtf8("1")))
                        .build());
        List<String> ids = List.of("shop/a/1", "shop/b/1", "shop/c/1", "shopping/a/1");
        for (int i = 0; i < ids.size(); i++) {
            SubscribeCall call = connect(
                    i % 3,
                    SubscribeCall.command(1)
                            .setConfig(ConfigSubscription.newBuilder()
                                    .setNamespace(CLUSTER.namespace())
                                    .addEntries(key)
                                    .setInstance(ConfigInstance.newBuilder().setId(ids.get(i)))));
            call.send(SubscribeCall.command(1)
                    .setAck(ConfigAck.newBuilder().setKey(key).setVersion(1).setFailure(i == 0 ? "too low" : "")));
        }

        DescribeServiceResponse shop = describe(response -> response.getConfigurationList().stream()
                .allMatch(
                        use -> use.getRunningVersion() == 1 || !use.getFailure().isEmpty()));

        assertThat(shop.getConfigurationList())
                .extracting(
                        ConfigInUse::getRunningVersion,
                        ConfigInUse::getMeantVersion,
                        ConfigInUse::getFailure,
                        use -> List.copyOf(use.getInstancesList()))
                .containsExactly(tuple(0L, 1L, "too low", List.of("a/1")), tuple(1L, 1L, "", List.of("b/1", "c/1")));
    }
}
