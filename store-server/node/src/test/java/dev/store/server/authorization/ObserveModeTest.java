package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the access control modes for permissions that a request needs indirectly, such as for an entry that a
 * placeholder refers to. The mode {@code observe} must count each denial that {@code enforce} would make, and
 * {@code enforce} must count it too.
 */
class ObserveModeTest extends OneNode {
    private static final String ENDPOINTS =
            "type_url: 'type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment'";

    private TestAccessControl permissions;
    private MemberClient member;

    @BeforeEach
    void createData() throws Exception {
        permissions = TestAccessControl.enforce(node())
                .role(
                        "app",
                        read(AccessKind.ACCESS_KIND_CONFIGURATION, "spring/"),
                        read(AccessKind.ACCESS_KIND_CONFIGURATION, "store.traffic/"),
                        read(AccessKind.ACCESS_KIND_SERVICES, "app"))
                .token("app", "app");
        member = new MemberClient(node(), ServedMethods.of(permissions.as("root")));
        for (String service : List.of("payments", "APP")) {
            member.grpc(
                    "root",
                    "Discovery/Register",
                    "instance {service: '" + service + "' node: 'n' id: '1' address: '192.0.2.1' ports {number: 80}}");
        }
        member.grpc("root", "Discovery/Resolve", "service: 'APP' read {}");
        member.grpc("root", "Config/Publish", """
                drafts {key {group: 'shared' name: 'db.yaml'} type: CONFIG_TYPE_YAML content: 'url: secret'}
                drafts {key {group: 'spring' name: 'app.yml'} type: CONFIG_TYPE_YAML content: 'db: ${shared/db.yaml:url}'}""");
    }

    private static Grant read(AccessKind kind, String prefix) {
        return Grant.newBuilder()
                .setKind(kind)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    @Test
    void anXdsResourceOfAnUnreadableService() {
        assertCountedInBothModes(
                "192.0.2.1",
                () -> member.grpc(
                        "app",
                        "/StreamAggregatedResources",
                        "node {id: 'a' user_agent_name: 'gRPC Go'} resource_names: 'payments' " + ENDPOINTS));
    }

    @Test
    void aPlaceholderForAnUnreadableEntry() {
        assertCountedInBothModes("secret", () -> member.http("app", "GET", "/spring/app/default", ""));
    }

    @Test
    void theInstancesInAnExplanationOfAnUnreadableService() {
        assertCountedInBothModes(
                "192.0.2.1", () -> member.grpc("app", "Traffic/Explain", "service: 'payments' path: '/'"));
    }

    @Test
    void anUnreadableServiceThatDiffersOnlyInLetterCaseThroughEureka() {
        assertCountedInBothModes("192.0.2.1", () -> member.http("app", "GET", "/eureka/apps/APP", ""));
    }

    private void assertCountedInBothModes(String data, Supplier<String> request) {
        member.grpc("root", "SetAccessMode", "mode: ACCESS_MODE_OBSERVE");
        long before = denials();
        assertThat(request.get()).contains(data);
        assertThat(denials()).isEqualTo(before + 1);

        permissions.enforce();
        assertThat(request.get()).doesNotContain(data);
        assertThat(denials()).isEqualTo(before + 2);
    }

    private long denials() {
        return AccessGrpc.newBlockingStub(permissions.as("root"))
                .accessStatus(AccessStatusRequest.getDefaultInstance())
                .getRefused();
    }
}
