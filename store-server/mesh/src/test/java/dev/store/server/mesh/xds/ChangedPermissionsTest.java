package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import org.junit.jupiter.api.Test;

/** Tests a change of permissions while an xDS client is connected and its services stay the same. */
class ChangedPermissionsTest extends OneNode {
    private static int localities(DiscoveryResponse response) {
        return ScriptedClient.as(ClusterLoadAssignment.class, response.getResources(0))
                .getEndpointsCount();
    }

    @Test
    void aGrantShowsAServiceAndARevocationClosesTheStream() throws Exception {
        var _ = node().discovery()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService("shop")
                                .setNode("n")
                                .setId("1")
                                .setAddress("127.0.0.1")
                                .addPorts(Port.newBuilder().setNumber(80)))
                        .build());
        Grant keys = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .build();
        TestAccessControl permissions =
                TestAccessControl.enforce(node()).role("keys", keys).token("app", "keys");
        var client = ScriptedClient.stateOfTheWorld(permissions.as("app"));
        client.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "shop"));
        assertThat(localities(client.next())).isZero();

        permissions.role(
                "keys",
                keys,
                keys.toBuilder().setKind(AccessKind.ACCESS_KIND_SERVICES).build());
        assertThat(localities(client.next())).isOne();

        permissions.role("keys", keys);
        assertThat(client.awaitClose()).hasMessageContaining("the caller's permissions have changed");
    }
}
