package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.testing.OneNode;
import org.junit.jupiter.api.Test;

/** Tests that xDS clients share cached resources only if a canary release gives them the same policy. */
class CanaryClientsTest extends OneNode {
    private static final String ENTRY = "store.traffic/shop";

    private ScriptedClient<DiscoveryRequest, DiscoveryResponse> subscribedClient(String id) {
        var client = ScriptedClient.stateOfTheWorld(node().channel());
        client.send(ScriptedClient.subscribe(ResourceKind.ROUTES, "shop").toBuilder()
                .setNode(ScriptedClient.node(id))
                .build());
        return client;
    }

    private static String target(DiscoveryResponse routes) {
        return ScriptedClient.as(RouteConfiguration.class, routes.getResources(0))
                .getVirtualHosts(0)
                .getRoutes(0)
                .getRoute()
                .getCluster();
    }

    @Test
    void onlyTheSelectedClientGetsTheCanaryRoutesUntilAnAbort() throws Exception {
        try (StoreClient store = node().connect()) {
            var chosen = subscribedClient("chosen");
            assertThat(target(chosen.next())).isEqualTo("shop");

            store.config()
                    .startGray(
                            Draft.of(ENTRY, "routes: [{target: {service: next}}]")
                                    .as(ConfigFormat.YAML),
                            GrayRule.instances("chosen"))
                    .join();
            assertThat(target(chosen.next())).isEqualTo("next");
            var other = subscribedClient("other");
            assertThat(target(other.next())).isEqualTo("shop");

            store.config().abortGray(ENTRY).join();
            assertThat(target(chosen.next())).isEqualTo("shop");
            chosen.disconnect();
            other.disconnect();
        }
    }
}
