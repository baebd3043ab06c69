package dev.store.server.regions;

import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the status of the regions as a team sees it, without a permission on the cluster. */
@Tag("slow")
class TeamStatusTest extends TwoRegions {
    private static final RegionStatusRequest OWN =
            RegionStatusRequest.newBuilder().setReadableOnly(true).build();

    private Grant read(AccessKind kind, String prefix) {
        return Grant.newBuilder()
                .setNamespace(eu.namespace)
                .setKind(kind)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    @Test
    void teamSeesTheCopiesOfItsOwnDataInBothDirections() {
        for (String name : List.of("pay", "theirs")) {
            us.publish(name + "/a", "a: 1");
            eu.register(name, "1", "10.0.0.1");
            eu.policy(name, ServicePolicy.newBuilder().addFailover("us"));
        }
        eu.importFrom(us, Region.groups("pay", "theirs").addServices("theirs"));
        us.importFrom(eu, Region.services("pay", "theirs"));
        TestCluster.await(
                "the report of us",
                () -> eu.status().getCopyingRegionsList().stream().anyMatch(region -> region.getImportsCount() > 0));
        TestAccessControl access = TestAccessControl.enforce(eu.cluster.node(0));
        access.role(
                        "pay",
                        read(AccessKind.ACCESS_KIND_SERVICES, "pay"),
                        read(AccessKind.ACCESS_KIND_CONFIGURATION, "pay/"))
                .token("pay", "pay");
        access.role("keys", read(AccessKind.ACCESS_KIND_KEYS, "")).token("keys", "keys");
        var team = RegionsGrpc.newBlockingStub(access.as("pay"));

        RegionStatusResponse status = team.status(OWN);
        assertThat(status.toString()).doesNotContain("theirs", "hidden", us.door.endpoint());
        assertThat(status.getImports(0).getSelection())
                .isEqualTo(Region.groups("pay").build());
        assertThat(status.getImports(0).getConfiguration().hasAgeMs()).isTrue();
        assertThat(status.getImports(0).hasServices()).isFalse();
        assertThat(status.getCopyingRegions(0).getImports(0).getSelection())
                .isEqualTo(Region.services("pay").build());
        assertThat(status.getFailoversList())
                .extracting(FailoverStatus::getService)
                .containsExactly("pay");
        refused(ErrorCode.PERMISSION_DENIED, () -> team.status(RegionStatusRequest.getDefaultInstance()));
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> RegionsGrpc.newBlockingStub(access.as("keys")).status(OWN));
    }
}
