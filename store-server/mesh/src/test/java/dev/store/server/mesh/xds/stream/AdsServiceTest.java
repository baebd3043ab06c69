package dev.store.server.mesh.xds.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryRequest;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.testing.OneNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the ADS protocol with well-behaved and misbehaving clients. */
class AdsServiceTest extends OneNode {
    private long register(String service, String id) {
        return node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService(service)
                                .setNode("n")
                                .setId(id)
                                .setAddress("127.0.0." + id)
                                .addPorts(Port.newBuilder().setNumber(80)))
                        .build())
                .getHeader()
                .getRevision();
    }

    private static List<ClusterLoadAssignment> endpoints(DiscoveryResponse response) {
        return response.getResourcesList().stream()
                .map(any -> ScriptedClient.as(ClusterLoadAssignment.class, any))
                .toList();
    }

    private static int endpoints(ClusterLoadAssignment all) {
        return all.getEndpointsList().stream()
                .mapToInt(serviceKey -> serviceKey.getLbEndpointsCount())
                .sum();
    }

    @Test
    void onlyChangedResourcesAreSentWithTheirRevision() throws Exception {
        register("a", "1");
        register("b", "1");
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "a", "b", "nobody"));
        DiscoveryResponse first = client.next();
        assertThat(endpoints(first))
                .extracting(ClusterLoadAssignment::getClusterName)
                .containsExactly("a", "b", "nobody");
        client.send(ScriptedClient.ack(first, "a", "b", "nobody"));

        long revision = register("b", "2");
        DiscoveryResponse next = client.next();

        assertThat(endpoints(next)).hasSize(1).allSatisfy(b -> {
            assertThat(b.getClusterName()).isEqualTo("b");
            assertThat(endpoints(b)).isEqualTo(2);
        });
        assertThat(Long.parseLong(next.getVersionInfo())).isGreaterThanOrEqualTo(revision);
        client.disconnect();
    }

    @Test
    void clustersAreAlwaysSentTogetherAsMissingOnesWouldBeDeleted() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.CLUSTER, "x"));
        DiscoveryResponse first = client.next();
        client.send(ScriptedClient.ack(first, "x", "y"));

        assertThat(client.next().getResourcesCount()).isEqualTo(2);
        client.disconnect();
    }

    @Test
    void aStaleNonceChangesNothingAndANackedResourceIsNotResent() throws Exception {
        register("c", "1");
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "c"));
        DiscoveryResponse first = client.next();
        client.send(ScriptedClient.nack(first, "<b>no</b>", "c"));
        register("c", "2");
        DiscoveryResponse second = client.next();

        // The client has not seen the second response yet. This stale request must not unsubscribe it from "c".
        client.send(ScriptedClient.ack(first));
        register("c", "3");

        assertThat(endpoints(client.next())).allMatch(c -> endpoints(c) == 3);
        assertThat(second.getNonce()).isNotEqualTo(first.getNonce());
        assertThat(client.hasResponse()).isFalse();
        client.disconnect();
    }

    @Test
    void deltaClientsAreSentWhatTheyDoNotHave() throws Exception {
        register("d", "1");
        register("e", "1");
        var first = ScriptedClient.delta(node().channel());
        first.send(DeltaDiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test"))
                .setTypeUrl(ResourceKind.ENDPOINTS.url())
                .addResourceNamesSubscribe("d")
                .addResourceNamesSubscribe("e")
                .build());
        DeltaDiscoveryResponse had = first.next();
        first.disconnect();
        register("e", "2");

        var again = ScriptedClient.delta(node().channel());
        DeltaDiscoveryRequest.Builder back = DeltaDiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test"))
                .setTypeUrl(ResourceKind.ENDPOINTS.url())
                .addResourceNamesSubscribe("d")
                .addResourceNamesSubscribe("e");
        had.getResourcesList()
                .forEach(resource -> back.putInitialResourceVersions(resource.getName(), resource.getVersion()));
        again.send(back.build());

        assertThat(again.next().getResourcesList())
                .hasSize(1)
                .allMatch(resource -> resource.getName().equals("e"));
        again.disconnect();
    }

    @Test
    void aClientThatHasSeenALaterRevisionOfAnotherClusterIsServed() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.CLUSTER, "x").toBuilder()
                .setVersionInfo("5000000")
                .build());

        assertThat(client.next().getResourcesCount()).isOne();
        client.disconnect();
    }

    @Test
    void aTargetWithAPortNumberMeansTheService() throws Exception {
        register("g", "1");
        register("h:80", "1");
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.ROUTES, "g:8080", "h:80"));

        assertThat(client.next().getResourcesList())
                .map(any -> ScriptedClient.as(RouteConfiguration.class, any))
                .map(routes -> routes.getName() + " "
                        + routes.getVirtualHosts(0).getRoutes(0).getRoute().getCluster())
                .containsExactly("g:8080 g", "h:80 h:80");
        client.disconnect();
    }

    @Test
    void unknownResourcesGetAnEmptyResponse() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(DiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test"))
                .setTypeUrl("type.googleapis.com/envoy.service.runtime.v3.Runtime")
                .build());

        assertThat(client.next().getResourcesCount()).isZero();
        client.disconnect();
    }

    @Test
    void tooManySubscriptionsGetAnErrorWithTheLimit() throws Exception {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(
                ResourceKind.CLUSTER,
                IntStream.range(0, 100_000).mapToObj(i -> "s" + i).toArray(String[]::new)));

        assertThat(client.awaitClose())
                .hasMessageContaining("expected")
                .hasMessageContaining("" + Limits.XDS_RESOURCES);
    }

    @Test
    void aDeregisteredInstanceIsRemovedFromTheEndpoints() throws Exception {
        register("f", "1");
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "f"));
        assertThat(endpoints(client.next())).allMatch(f -> endpoints(f) == 1);

        var _ = node().discovery()
                .deregister(DeregisterRequest.newBuilder()
                        .setRef(InstanceRef.newBuilder()
                                .setService("f")
                                .setNode("n")
                                .setId("1"))
                        .build());

        assertThat(endpoints(client.next())).allMatch(f -> endpoints(f) == 0);
        client.disconnect();
    }

    @Test
    void aDeltaClientCanRepeatASubscriptionAndLeaveAWildcard() throws Exception {
        register("kept", "1");
        var client = ScriptedClient.delta(node().channel());
        var request = DeltaDiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test").toBuilder().setUserAgentName("envoy"))
                .setTypeUrl(ResourceKind.CLUSTER.url());
        client.send(request.build());
        client.next();

        for (List<String> left : List.of(List.of("*"), List.<String>of())) {
            client.send(request.clone()
                    .addResourceNamesSubscribe("kept")
                    .addAllResourceNamesUnsubscribe(left)
                    .build());
            assertThat(client.next().getResourcesList())
                    .extracting(resource -> resource.getName())
                    .containsExactly("kept");
            register("later", "1");
        }
        client.disconnect();
    }

    @Test
    void aNameBesideAWildcardIsServedAndOutlastsIt() throws Exception {
        register("listed", "1");
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.CLUSTER, "*", "unlisted").toBuilder()
                .setNode(ScriptedClient.node("test").toBuilder().setUserAgentName("envoy"))
                .build());
        var both = client.next();
        assertThat(both.getResourcesList())
                .extracting(any -> ScriptedClient.as(Cluster.class, any).getName())
                .contains("listed", "unlisted");

        client.send(ScriptedClient.ack(both, "unlisted", "other"));
        assertThat(client.next().getResourcesCount()).isEqualTo(2);
        client.disconnect();
    }
}
