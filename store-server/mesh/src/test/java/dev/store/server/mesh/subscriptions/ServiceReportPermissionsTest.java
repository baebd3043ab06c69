package dev.store.server.mesh.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CallDestination;
import dev.store.api.v1.ChangeServiceRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.DescribeServiceRequest;
import dev.store.api.v1.DescribeServiceResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.TrafficGrpc;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestAccessControl;
import io.grpc.Channel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a narrow role gets the true shares of its service, and only the names that it may read. */
@Timeout(120)
@Tag("slow")
class ServiceReportPermissionsTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.of(1);

    private static final DescribeServiceRequest PAY =
            DescribeServiceRequest.newBuilder().setService("pay").build();

    private static Grant grant(AccessKind kind, String prefix, AccessAction... actions) {
        return Grant.newBuilder()
                .setKind(kind)
                .addAllActions(List.of(actions))
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    private static void createData(Channel root) throws Exception {
        for (String service : List.of("pay", "vault")) {
            var _ = DiscoveryGrpc.newBlockingStub(root)
                    .register(TextFormat.parse(
                            "instance {service: '" + service + "' node: 'n' id: 'a' address: '10.0.0.1'}",
                            RegisterRequest.class));
        }
        var _ = ConfigGrpc.newBlockingStub(root).publish(TextFormat.parse("""
                drafts {key {group: 'pay' name: 'fees'} content: '1'}
                drafts {key {group: 'vault' name: 'keys'} content: '1'}
                drafts {key {group: 'store.traffic' name: 'pay'} type: CONFIG_TYPE_YAML
                        content: 'routes: [{targets: [{weight: 70}, {service: vault, weight: 30}]}]'}
                """, ConfigPublishRequest.class));
    }

    private static SubscriptionCommand.Builder subscribe(long id, String instance, String... groups) {
        return SubscribeCall.command(id)
                .setConfig(ConfigSubscription.newBuilder()
                        .addAllGroups(List.of(groups))
                        .setInstance(ConfigInstance.newBuilder().setId(instance)));
    }

    @Test
    void eachRoleSeesWhatItMayRead() throws Exception {
        AccessAction read = AccessAction.ACCESS_ACTION_READ;
        AccessAction write = AccessAction.ACCESS_ACTION_WRITE;
        Grant ownEntries = grant(AccessKind.ACCESS_KIND_CONFIGURATION, "pay/", read);
        TestAccessControl access = TestAccessControl.enforce(CLUSTER.get().node(0))
                .role(
                        "team",
                        grant(AccessKind.ACCESS_KIND_SERVICES, "pay", read, write),
                        ownEntries,
                        grant(AccessKind.ACCESS_KIND_CONFIGURATION, "store.traffic/pay", read))
                .role("viewer", grant(AccessKind.ACCESS_KIND_SERVICES, "pay", read))
                .role("stranger", ownEntries);
        List.of("team", "viewer", "stranger").forEach(role -> access.token(role, role));
        createData(access.as("root"));
        try (SubscribeCall root = new SubscribeCall(access.as("root"));
                SubscribeCall stranger = new SubscribeCall(access.as("stranger"))) {
            root.send(SubscribeCall.service(1, "", "pay"), subscribe(2, "pay/n/a", "pay", "vault"));
            stranger.send(subscribe(1, "pay/n/false", "pay"));
            for (var updates : List.of(root.of(1), root.of(2), stranger.of(1))) {
                assertThat(updates.take().hasError()).isFalse();
            }

            DescribeServiceResponse team =
                    TrafficGrpc.newBlockingStub(access.as("team")).describeService(PAY);
            assertThat(team.getCallersList()).singleElement().asString().contains("root");
            assertThat(team.getConfigurationList())
                    .extracting(use -> use.getKey().getGroup(), use -> List.copyOf(use.getInstancesList()))
                    .containsExactly(tuple("pay", List.of("n/a")));
            assertThat(team.getCalls().getDestinationsList())
                    .extracting(CallDestination::getService, CallDestination::hasInstances)
                    .containsExactly(tuple("pay", true), tuple("vault", false));

            DescribeServiceResponse viewer =
                    TrafficGrpc.newBlockingStub(access.as("viewer")).describeService(PAY);
            assertThat(viewer.getInstances(0).getPercent()).isEqualTo(70);
            assertThat(viewer.getCallerCount()).isEqualTo(1);
            assertThat(viewer.getCallersList()).isEmpty();
            assertThat(viewer.toString()).doesNotContain("vault", "fees");
            assertThat(viewer.getOmissionsList()).hasSize(3);
        }
        ChangeServiceRequest.Builder drain = ChangeServiceRequest.newBuilder()
                .setService("pay")
                .setNode("n")
                .setId("a")
                .setAction(ChangeServiceRequest.Action.ACTION_DRAIN)
                .setDryRun(true);
        var team = TrafficGrpc.newBlockingStub(access.as("team"));
        assertThatThrownBy(
                        () -> TrafficGrpc.newBlockingStub(access.as("viewer")).changeService(drain.build()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> team.changeService(drain.clone()
                        .setAction(ChangeServiceRequest.Action.ACTION_DELETE)
                        .build()))
                .hasMessageContaining("PERMISSION_DENIED");
        String effect = team.changeService(drain.build()).getEffect();
        var _ = team.changeService(drain.setDryRun(false).setIfEffect(effect).build());
        assertThat(team.describeService(PAY).getCalls().getFailingPercent()).isEqualTo(70);
    }
}
