package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import org.junit.jupiter.api.Test;

/** Tests that a route which was published without access control does not slip into an enforcing cluster. */
class UncheckedRoutesTest extends OneNode {
    private void publishAnonymously(String service, String yaml) {
        var _ = ConfigGrpc.newBlockingStub(node().channel())
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder()
                                        .setGroup("store.traffic")
                                        .setName(service))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8(yaml)))
                        .build());
    }

    private static SetAccessModeRequest.Builder mode(AccessMode mode) {
        return SetAccessModeRequest.newBuilder().setMode(mode);
    }

    @Test
    void enforcingNeedsTheConsentOrTheOverride() {
        var root = AccessGrpc.newBlockingStub(TestAccessControl.enforce(node()).as("root"));
        SetAccessModeRequest enforce = mode(AccessMode.ACCESS_MODE_ENFORCE).build();
        var _ = root.setAccessMode(mode(AccessMode.ACCESS_MODE_OFF).build());
        publishAnonymously("blog", "route: {target: {service: ledger}}");

        assertThatThrownBy(() -> root.setAccessMode(enforce))
                .hasMessageContainingAll("store.traffic/blog", "sending traffic to ledger", "--keep-unchecked-routes");
        assertThat(node().server().replica().access().mode()).isEqualTo(AccessMode.ACCESS_MODE_OFF);

        var _ = root.setAccessMode(
                enforce.toBuilder().setKeepUncheckedRoutes(true).build());
        // Repeating the request changes nothing, so it needs no override.
        var _ = root.setAccessMode(enforce);

        var _ = root.setAccessMode(mode(AccessMode.ACCESS_MODE_OBSERVE).build());
        assertThatThrownBy(() -> root.setAccessMode(enforce)).hasMessageContaining("store.traffic/blog");
        publishAnonymously("ledger", "consent: {from: [blog]}");
        var _ = root.setAccessMode(enforce);
        assertThat(node().server().replica().access().mode()).isEqualTo(AccessMode.ACCESS_MODE_ENFORCE);
    }
}
