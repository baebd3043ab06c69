package dev.store.server.mesh.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsResource;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import org.junit.jupiter.api.Test;

/**
 * Tests that a dump of an xDS client names only services that the caller may read, and that the same holds for its
 * pagination cursor.
 */
class DumpPermissionsTest extends OneNode {
    @Test
    void theCursorNamesNoHiddenService() throws Exception {
        Grant cluster = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_CLUSTER)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .build();
        Grant shop = cluster.toBuilder()
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("shop")))
                .build();
        TestAccessControl permissions = TestAccessControl.enforce(node())
                .role("shop", cluster, shop)
                .token("shop", "shop")
                .role("monitor", cluster)
                .token("monitor", "monitor");
        var client = ScriptedClient.stateOfTheWorld(permissions.as("root"));
        client.send(ScriptedClient.subscribe(ResourceKind.ENDPOINTS, "shop", "vault"));
        var _ = client.next();
        XdsDumpRequest request = XdsDumpRequest.newBuilder().setNode("test").build();

        assertThat(XdsGrpc.newBlockingStub(permissions.as("root")).dump(request).getAfterName())
                .isEqualTo("vault");
        XdsDumpResponse partial =
                XdsGrpc.newBlockingStub(permissions.as("shop")).dump(request);
        assertThat(partial.getResourcesList()).extracting(XdsResource::getName).containsExactly("shop");
        assertThat(partial.getAfterName()).isEqualTo("shop");
        assertThat(XdsGrpc.newBlockingStub(permissions.as("monitor"))
                        .dump(request)
                        .toString())
                .doesNotContain("shop", "vault");
        client.disconnect();
    }
}
