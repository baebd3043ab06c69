package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.server.mesh.xds.ResourceText;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.mesh.xds.v3.Resource;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests NACK handling. A scripted proxy rejects every response that contains a given string, as Envoy rejects one with
 * a bad resource.
 */
class RejectedUpdatesTest extends OneNode {
    private static final String POISON = "poison";

    private final Map<ResourceKind, Map<String, String>> applied = new EnumMap<>(ResourceKind.class);
    private int rejections;
    private ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> proxy;

    @BeforeEach
    void connect() {
        proxy = ScriptedClient.delta(node().channel());
    }

    @AfterEach
    void disconnect() {
        proxy.disconnect();
    }

    /** Each test has its own namespace. */
    private String namespace() {
        return "test-" + Integer.toHexString(name().hashCode());
    }

    private void subscribe(ResourceKind kind, String... names) {
        Node.Builder node = Node.newBuilder().setId(namespace()).setUserAgentName("envoy");
        node.getMetadataBuilder()
                .putFields(
                        "namespace",
                        Value.newBuilder().setStringValue(namespace()).build());
        proxy.send(DeltaDiscoveryRequest.newBuilder()
                .setNode(node)
                .setTypeUrl(kind.url())
                .addAllResourceNamesSubscribe(List.of(names))
                .build());
    }

    private void replyUntil(BooleanSupplier done) throws InterruptedException {
        while (!done.getAsBoolean()) {
            DeltaDiscoveryResponse response = proxy.next();
            Map<String, String> texts = response.getResourcesList().stream()
                    .collect(Collectors.toMap(Resource::getName, resource -> ResourceText.of(resource.getResource())));
            DeltaDiscoveryRequest.Builder reply = DeltaDiscoveryRequest.newBuilder()
                    .setTypeUrl(response.getTypeUrl())
                    .setResponseNonce(response.getNonce());
            if (texts.toString().contains(POISON)) {
                reply.getErrorDetailBuilder().setMessage("bad resource");
                rejections++;
            } else {
                applied(Objects.requireNonNull(ResourceKind.of(response.getTypeUrl())))
                        .putAll(texts);
            }
            proxy.send(reply.build());
        }
    }

    private Map<String, String> applied(ResourceKind kind) {
        return applied.computeIfAbsent(kind, key -> new HashMap<>());
    }

    private String routes() {
        return applied(ResourceKind.ROUTES).getOrDefault("outbound", "");
    }

    private void register(String service, String address, String zone) {
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace())
                        .setInstance(Instance.newBuilder()
                                .setService(service)
                                .setNode("n")
                                .setId("1")
                                .setZone(zone)
                                .setAddress(address)
                                .addPorts(Port.newBuilder().setNumber(80)))
                        .build());
    }

    private void publish(String service, String match) {
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(namespace())
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8("routes: [{match: {" + match + "}}]")))
                        .build());
    }

    private String problems() {
        return MaintenanceGrpc.newBlockingStub(node().channel())
                .status(StatusRequest.getDefaultInstance())
                .getProblemsList()
                .toString();
    }

    @Test
    void endpointsThatWereLostWithABadResourceAreSentAgain() throws Exception {
        List<String> services = List.of("a", "b", "c", "d", "e");
        services.forEach(service -> register(service, "[::1]", service.equals("b") ? POISON : "z"));
        subscribe(ResourceKind.ENDPOINTS, services.toArray(String[]::new));

        replyUntil(() -> applied(ResourceKind.ENDPOINTS).size() == 4 && rejections == 3);
        assertThat(applied(ResourceKind.ENDPOINTS).values()).allMatch(endpoints -> endpoints.contains("\"::1\""));
        TestCluster.await(
                "the status names the resource",
                () -> problems().contains("the endpoints resource b (" + namespace() + ": bad resource)"));

        register("b", "::1", "z");
        replyUntil(() -> applied(ResourceKind.ENDPOINTS).size() == 5);
        TestCluster.await("the status is clean", () -> !problems().contains(namespace()));
    }

    @Test
    void aRejectedPolicyKeepsItsLastAcceptedVersionWhileOthersChange() throws Exception {
        publish("a", "path: /a1");
        subscribe(ResourceKind.ROUTES, "outbound");
        replyUntil(() -> routes().contains("/a1"));

        publish("a", "path: /" + POISON);
        publish("b", "path: /b1");
        replyUntil(() -> routes().contains("/b1"));

        assertThat(routes()).contains("/a1");
        TestCluster.await(
                "the status names the policy",
                () -> problems().contains("traffic policy of " + namespace() + "/a, version 2"));
        publish("a", "path: /a3");
        replyUntil(() -> routes().contains("/a3"));
        TestCluster.await("the status is clean", () -> !problems().contains(namespace()));
    }

    @Test
    void aNewProxyGetsAllPoliciesButTheRejectedOnes() throws Exception {
        List<String> good = List.of("a", "c", "d", "f");
        good.forEach(service -> publish(service, "path: /" + service + "1"));
        publish("b", "path: /" + POISON);
        publish("e", "pathRegex: /" + POISON + "+");
        subscribe(ResourceKind.ROUTES, "outbound");

        replyUntil(() -> good.stream().allMatch(service -> routes().contains("/" + service + "1"))
                && routes().contains("\"cluster\":\"b\"")
                && routes().contains("\"cluster\":\"e\""));

        assertThat(problems())
                .contains(namespace() + "/b, version 1")
                .doesNotContain(good.stream()
                        .map(service -> namespace() + "/" + service)
                        .toList());
    }

    @Test
    void anAddressThatNoProxyCanUseIsRefused() {
        assertThatThrownBy(() -> register("a", "127.0.0.1:80", "")).hasMessageContaining("instance.address");
    }
}
