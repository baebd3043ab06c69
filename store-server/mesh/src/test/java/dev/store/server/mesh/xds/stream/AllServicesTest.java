package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.mesh.xds.EnvoyRules;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.mesh.xds.v3.Resource;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.testing.OneNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a proxy that gets routes to all services. The scripted client behaves like Envoy: it subscribes to the
 * endpoints of each cluster that it gets.
 */
class AllServicesTest extends OneNode {
    private ScriptedClient<DeltaDiscoveryRequest, DeltaDiscoveryResponse> envoy;

    @BeforeEach
    void connect() {
        register("front", "1");
        envoy = ScriptedClient.delta(node().channel());
        envoy.send(request(ResourceKind.CLUSTER)
                .setNode(Node.newBuilder().setId("edge").setUserAgentName("envoy"))
                .build());
    }

    @AfterEach
    void disconnect() {
        envoy.disconnect();
    }

    private void register(String service, String id) {
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService(service)
                                .setNode("n")
                                .setId(id)
                                .setVersion(id)
                                .setAddress("127.0.0.1")
                                .addPorts(Port.newBuilder().setNumber(8000 + Integer.parseInt(id))))
                        .build());
    }

    private void publishPolicy(String service, String policy) {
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

    private static DeltaDiscoveryRequest.Builder request(ResourceKind kind) {
        return DeltaDiscoveryRequest.newBuilder().setTypeUrl(kind.url());
    }

    private void acknowledge(DeltaDiscoveryResponse response) {
        envoy.send(DeltaDiscoveryRequest.newBuilder()
                .setTypeUrl(response.getTypeUrl())
                .setResponseNonce(response.getNonce())
                .build());
    }

    /** Receives the next response, checks its resource type, and acknowledges it. */
    private DeltaDiscoveryResponse next(ResourceKind expected) throws InterruptedException {
        return accept(envoy.next(), expected);
    }

    private DeltaDiscoveryResponse accept(DeltaDiscoveryResponse response, ResourceKind expected) {
        assertThat(response.getTypeUrl()).isEqualTo(expected.url());
        acknowledge(response);
        if (expected == ResourceKind.CLUSTER) {
            envoy.send(request(ResourceKind.ENDPOINTS)
                    .addAllResourceNamesSubscribe(endpoints(response))
                    .build());
        }
        return response;
    }

    private static List<String> endpoints(DeltaDiscoveryResponse clusters) {
        return clusters.getResourcesList().stream()
                .map(resource -> ScriptedClient.as(Cluster.class, resource.getResource()))
                .map(cluster -> cluster.getEdsClusterConfig().getServiceName().isEmpty()
                        ? cluster.getName()
                        : cluster.getEdsClusterConfig().getServiceName())
                .toList();
    }

    private static List<String> names(DeltaDiscoveryResponse response) {
        return response.getResourcesList().stream().map(Resource::getName).toList();
    }

    private List<String> clustersAndRoutes() throws InterruptedException {
        List<String> clusters = new ArrayList<>(names(next(ResourceKind.CLUSTER)));
        next(ResourceKind.ENDPOINTS);
        envoy.send(request(ResourceKind.LISTENER).build());
        assertThat(names(next(ResourceKind.LISTENER))).containsExactly("outbound");
        envoy.send(request(ResourceKind.ROUTES)
                .addResourceNamesSubscribe("outbound")
                .build());
        Resource routes = next(ResourceKind.ROUTES).getResources(0);
        assertThat(EnvoyRules.violations(routes.getResource())).isEmpty();
        return clusters;
    }

    @Test
    void routesComeOnceTheProxyHasTheirClustersAndEndpoints() throws Exception {
        envoy.send(request(ResourceKind.LISTENER).build());
        envoy.send(request(ResourceKind.ROUTES)
                .addResourceNamesSubscribe("outbound")
                .build());

        // Responses that are due at the same time come in the order of their resource types, not in that of the
        // requests.
        DeltaDiscoveryResponse clusters = envoy.next();
        next(ResourceKind.LISTENER);
        assertThat(names(accept(clusters, ResourceKind.CLUSTER))).contains("front");
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.ROUTES);
    }

    @Test
    void newServicesAndPoliciesArriveInMakeBeforeBreakOrder() throws Exception {
        assertThat(clustersAndRoutes()).contains("front").doesNotContain("new");

        register("new", "1");
        assertThat(names(next(ResourceKind.CLUSTER))).containsExactly("new");
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.ROUTES);
        publishPolicy("front", "routes: [{match: {path: /new}, targets: [{service: new}]}]");

        RouteConfiguration routes = ScriptedClient.as(
                RouteConfiguration.class,
                next(ResourceKind.ROUTES).getResources(0).getResource());
        assertThat(routes.toString()).contains("/new", "cluster: \"new\"");
    }

    @Test
    void aTlsServiceHasSeparateEndpointsAndDelaysNoRoutes() throws Exception {
        assertThat(clustersAndRoutes()).doesNotContain("vault");
        register("vault", "1");
        next(ResourceKind.CLUSTER);
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.ROUTES);

        publishPolicy("vault", "tls: {mode: mutual}");
        assertThat(endpoints(next(ResourceKind.CLUSTER))).containsExactly("vault##tls");
        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly("vault##tls");
        publishPolicy("vault", "{tls: {mode: mutual}, timeout: 7s}");

        assertThat(names(next(ResourceKind.ROUTES))).containsExactly("outbound");
    }

    @Test
    void aChangeOfInstancesSendsOnlyEndpoints() throws Exception {
        assertThat(clustersAndRoutes()).contains("front");

        register("front", "2");
        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly("front");
        register("front", "3");
        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly("front");
        assertThat(envoy.hasResponse()).isFalse();
    }

    /** Brings the proxy up to date, and then adds a service with two versions that no other test uses. */
    private void ownService() throws InterruptedException {
        assertThat(clustersAndRoutes()).doesNotContain(name());
        register(name(), "1");
        next(ResourceKind.CLUSTER);
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.ROUTES);
        register(name(), "2");
        next(ResourceKind.ENDPOINTS);
    }

    @Test
    void aChangedClusterIsFollowedByItsEndpointsThoughTheyAreTheSame() throws Exception {
        ownService();

        publishPolicy(name(), "breaker: {maxRequests: 3}");

        assertThat(names(next(ResourceKind.CLUSTER))).containsExactly(name());
        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly(name());
    }

    @Test
    void aRemovedSubsetKeepsItsEndpointsAndIsUpdatedBeforeRoutesUseItAgain() throws Exception {
        ownService();
        publishPolicy(name(), "{subsets: {old: {version: 1}}, routes: [{target: {subset: old}}]}");
        next(ResourceKind.CLUSTER);
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.ROUTES);

        publishPolicy(name(), "{subsets: {new: {version: 2}}, routes: [{target: {subset: new}}]}");

        assertThat(next(ResourceKind.CLUSTER).getRemovedResourcesList()).isEmpty();
        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly(name() + "#new");
        next(ResourceKind.ROUTES);

        publishPolicy(name(), "{subsets: {old: {version: 2}}, routes: [{target: {subset: old}}]}");

        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly(name() + "#old");
        next(ResourceKind.ROUTES);
    }

    @Test
    void aProxyThatReconnectsWhileAClusterIsWarmingGetsListenersAndRoutesAfterItsClusters() throws Exception {
        next(ResourceKind.CLUSTER);
        Resource known = next(ResourceKind.ENDPOINTS).getResources(0);
        envoy.disconnect();
        envoy = ScriptedClient.delta(node().channel());
        envoy.send(request(ResourceKind.LISTENER)
                .setNode(Node.newBuilder().setId("edge").setUserAgentName("envoy"))
                .putInitialResourceVersions("outbound", "1")
                .build());
        envoy.send(request(ResourceKind.ROUTES)
                .addResourceNamesSubscribe("outbound")
                .build());
        envoy.send(request(ResourceKind.ENDPOINTS)
                .addResourceNamesSubscribe(known.getName())
                .putInitialResourceVersions(known.getName(), known.getVersion())
                .build());

        assertThat(names(next(ResourceKind.ENDPOINTS))).containsExactly(known.getName());
        envoy.send(request(ResourceKind.CLUSTER).build());

        DeltaDiscoveryResponse clusters = envoy.next();
        assertThat(envoy.next().getTypeUrl()).isEqualTo(ResourceKind.ENDPOINTS.url());
        accept(clusters, ResourceKind.CLUSTER);
        next(ResourceKind.ENDPOINTS);
        next(ResourceKind.LISTENER);
        next(ResourceKind.ROUTES);
    }
}
