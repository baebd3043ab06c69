package dev.store.server.regions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the list of the services that are copied from other regions. */
@Tag("slow")
class CopyListTest extends TwoRegions {
    private static List<String> names(ListServicesResponse page) {
        return page.getServicesList().stream()
                .map(copy -> copy.getService() + "@" + copy.getFromRegion())
                .toList();
    }

    @Test
    void copiesAreListedInPagesAndOnlyToTheirReaders() {
        List.of("pay", "Tax", "pay-old").forEach(name -> us.register(name, "1", "10.2.0.1"));
        eu.register("payroll", "1", "10.1.0.1");
        eu.importFrom(us, Region.services("pay*", "Tax"));
        ListServicesRequest all = ListServicesRequest.newBuilder()
                .setNamespace(eu.namespace)
                .setCopies(true)
                .build();
        TestAccessControl access = TestAccessControl.enforce(eu.cluster.node(0));
        var root = DiscoveryGrpc.newBlockingStub(access.as("root"));
        TestCluster.await("the copies", () -> root.listServices(all).getServicesCount() == 3);

        ListServicesResponse first =
                root.listServices(all.toBuilder().setLimit(2).build());
        assertThat(names(first)).containsExactly("Tax@us", "pay@us");
        assertThat(first.getMore()).isTrue();
        assertThat(names(root.listServices(all.toBuilder().setAfter("pay").build())))
                .containsExactly("pay-old@us");
        assertThat(names(root.listServices(all.toBuilder().setPrefix("T").build())))
                .containsExactly("Tax@us");

        Grant own = Grant.newBuilder()
                .setNamespace(eu.namespace)
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("pay")))
                .build();
        var team = DiscoveryGrpc.newBlockingStub(
                access.role("pay", own).token("pay", "pay").as("pay"));
        assertThat(names(team.listServices(all.toBuilder().setReadableOnly(true).build())))
                .containsExactly("pay@us", "pay-old@us");
    }
}
