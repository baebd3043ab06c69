package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code Xds.Rollout}. The clients are connected to another member than the one that is asked. */
class RolloutTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = SharedCluster.withNamespacePerTest(3);

    private final List<ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse>> clients = new ArrayList<>();

    @AfterEach
    void disconnect() {
        clients.forEach(ScriptedClient::disconnect);
    }

    /** Connects a client that subscribes to one route table, and accepts its first version. */
    private ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> connect(String software, String routes)
            throws InterruptedException {
        var client = ScriptedClient.delta(CLUSTER.get().node(1).channel());
        clients.add(client);
        Node.Builder node = Node.newBuilder().setId("client-1").setUserAgentName(software);
        node.getMetadataBuilder()
                .putFields(
                        "namespace",
                        Value.newBuilder().setStringValue(CLUSTER.namespace()).build());
        client.send(DeltaDiscoveryRequest.newBuilder()
                .setNode(node)
                .setTypeUrl(ResourceKind.ROUTES.url())
                .addResourceNamesSubscribe(routes)
                .build());
        reply(client, null);
        return client;
    }

    private static void reply(
            ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> client, @Nullable String error)
            throws InterruptedException {
        reply(client, client.next(), error);
    }

    private static void reply(
            ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> client,
            DeltaDiscoveryResponse response,
            @Nullable String error) {
        DeltaDiscoveryRequest.Builder reply = DeltaDiscoveryRequest.newBuilder()
                .setTypeUrl(response.getTypeUrl())
                .setResponseNonce(response.getNonce());
        if (error != null) {
            reply.getErrorDetailBuilder().setMessage(error);
        }
        client.send(reply.build());
    }

    private static XdsRolloutRequest publish(String service, String policy) {
        long revision = ConfigGrpc.newBlockingStub(CLUSTER.get().node(0).channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(CLUSTER.namespace())
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(policy)))
                        .build())
                .getHeader()
                .getRevision();
        return XdsRolloutRequest.newBuilder()
                .setNamespace(CLUSTER.namespace())
                .addServices(service)
                .setRevision(revision)
                .build();
    }

    /** A client that connects afterwards gets the policy in its first response, and not in a second one. */
    private static void publishOnAllMembers(String service, String policy) {
        settled(publish(service, policy));
    }

    private static XdsRolloutResponse status(XdsRolloutRequest change) {
        return XdsGrpc.newBlockingStub(CLUSTER.get().node(0).channel()).rollout(change);
    }

    private static XdsRolloutResponse settled(XdsRolloutRequest change) {
        TestCluster.await("all clients have replied", () -> {
            XdsRolloutResponse status = status(change);
            return status.getPending() + status.getSilentMembersCount() == 0;
        });
        return status(change);
    }

    @Test
    void aChangeIsNeverAcceptedBeforeTheClientAcknowledgesIt() throws Exception {
        var client = connect("gRPC test", "shop");
        for (int seconds = 1; seconds <= 10; seconds++) {
            XdsRolloutRequest change = publish("shop", "timeout: " + seconds + "s");
            assertThat(status(change).getAccepted()).isZero();

            reply(client, null);
            assertThat(settled(change).getAccepted()).isEqualTo(1);
        }
    }

    @Test
    void aChangeThatLeavesTheResourcesAsTheyAreNeedsNoAcknowledgement() throws Exception {
        publishOnAllMembers("shop", "timeout: 1s");
        connect("gRPC test", "shop");

        assertThat(settled(publish("shop", "timeout: 1000ms")).getAccepted()).isEqualTo(1);
        assertThat(settled(publish("unused", "timeout: 1s")).getAccepted()).isZero();
    }

    @Test
    void anAcknowledgedFallbackIsARejectionOfThatPolicyOnly() throws Exception {
        publishOnAllMembers("shop", "timeout: 1s");
        var proxy = connect("envoy", "outbound");

        XdsRolloutRequest bad = publish("shop", "timeout: 2s");
        reply(proxy, "too slow");
        reply(proxy, null);
        XdsRolloutResponse rejected = settled(bad);
        assertThat(rejected.getAccepted()).isZero();
        assertThat(rejected.getClientsList())
                .singleElement()
                .satisfies(client -> assertThat(client.getReason())
                        .isEqualTo("the traffic policy of " + CLUSTER.namespace() + "/shop, version 2: too slow"));

        XdsRolloutRequest other = publish("bank", "timeout: 1s");
        reply(proxy, null);
        assertThat(settled(other).getAccepted()).isEqualTo(1);

        XdsRolloutRequest fixed = publish("shop", "timeout: 3s");
        assertThat(status(fixed).getRejected())
                .as("the rejection of the previous version")
                .isZero();
        reply(proxy, null);
        assertThat(settled(fixed).getAccepted()).isEqualTo(1);
        assertThat(status(bad).getSupersededList()).containsExactly("shop");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theFallbackIsTheLastAcceptedTableEvenIfNewerOnesWereSentBeforeItsAck(int newer) throws Exception {
        publishOnAllMembers("shop", "timeout: 1s");
        var proxy = connect("envoy", "outbound");
        publish("shop", "timeout: 2s");
        DeltaDiscoveryResponse good = proxy.next();
        List<DeltaDiscoveryResponse> bad = new ArrayList<>();
        for (int i = 1; i <= newer; i++) {
            publish("shop", "timeout: " + i + "m");
            bad.add(proxy.next());
        }

        reply(proxy, good, null);
        bad.forEach(table -> reply(proxy, table, "too slow"));

        assertThat(proxy.next().getResourcesList()).isEqualTo(good.getResourcesList());
    }

    @Test
    void aRejectionOfRoutesThatIncludeTheChangedPolicyCounts() throws Exception {
        publishOnAllMembers("web", "routes: [{target: {service: shop}}]");
        var client = connect("gRPC test", "web");

        XdsRolloutRequest change = publish("shop", "timeout: 2s");
        reply(client, "too slow");

        TestCluster.await("the rejection is reported", () -> status(change).getRejected() == 1);
    }

    @Test
    void aRequestWithoutNamesOrForAFutureRevisionIsRefused() {
        assertThatThrownBy(() -> status(XdsRolloutRequest.getDefaultInstance())).hasMessageContaining("0 names");
        assertThatThrownBy(() -> status(XdsRolloutRequest.newBuilder()
                        .addServices("shop")
                        .setRevision(Long.MAX_VALUE)
                        .build()))
                .hasMessageContaining("the current revision");
    }
}
