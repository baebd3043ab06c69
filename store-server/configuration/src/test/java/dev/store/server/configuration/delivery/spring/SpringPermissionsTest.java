package dev.store.server.configuration.delivery.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the Spring Cloud Config adapter serves an entry only to callers that may read it. */
class SpringPermissionsTest extends OneNode {
    private static final String PASSWORD = "correct horse";

    private final SpringClient spring = new SpringClient(node());

    private static Grant reads(String prefix) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static ChangeUserRequest.Builder payments() {
        return ChangeUserRequest.newBuilder().setName("payments");
    }

    @Test
    void aCallerWithReadPermissionGetsEntriesByPasswordOrToken() {
        // Invalid credentials are ignored while access control is off.
        assertThat(spring.get("payments/default", "Authorization", basic("nobody", "wrong"))
                        .status())
                .isEqualTo(200);
        TestAccessControl permissions = TestAccessControl.enforce(node())
                .role("payments", reads("spring/payments"), reads("spring/application"), reads("spring/web-shop"))
                .token("payments-1", "payments")
                .token("other", "none");
        SpringClient.publish(permissions.as("root"), "spring/payments.yml", ConfigType.CONFIG_TYPE_YAML, "a: 1");
        AccessGrpc.AccessBlockingStub access = AccessGrpc.newBlockingStub(permissions.as("root"));
        var _ = access.changeUser(payments()
                .setCreate(true)
                .setPassword(PASSWORD)
                .addAddRoles("payments")
                .build());

        String right = basic("payments", PASSWORD);
        assertThat(status("Authorization", right)).isEqualTo(200);
        assertThat(status("Authorization", right)).isEqualTo(200);
        assertThat(status("X-Config-Token", TestAccessControl.secret("payments-1")))
                .isEqualTo(200);
        assertThat(status("Authorization", "Bearer " + TestAccessControl.secret("payments-1")))
                .isEqualTo(200);
        assertThat(spring.get("payments/default").status()).isEqualTo(403);
        assertThat(status("X-Config-Token", TestAccessControl.secret("other"))).isEqualTo(403);
        assertThat(status("Authorization", basic("payments", "wrong"))).isEqualTo(401);
        assertThat(status("Authorization", "Basic ???")).isEqualTo(401);
        assertThat(spring.get("payments/default/main", "Authorization", right).sources())
                .isEqualTo("store:spring/payments.yml");
        SpringClient.publish(permissions.as("root"), "spring/secret.yml", ConfigType.CONFIG_TYPE_YAML, "a: 2");
        SpringClient.publish(
                permissions.as("root"),
                "spring/payments-x.yml",
                ConfigType.CONFIG_TYPE_YAML,
                "spring.config.import: secret.yml");
        for (String path : List.of("payments/x", "payments/default/main/secret.yml")) {
            assertThat(spring.get(path, "Authorization", right).status()).isEqualTo(403);
        }
        // The caller may not read the application "web" of the other split.
        assertThat(spring.get("web-shop-prod.json", "Authorization", right).status())
                .isEqualTo(200);
        assertThat(spring.get("orders/default", "Authorization", right).status())
                .isEqualTo(403);

        var _ = access.changeUser(payments().setPassword("another horse").build());
        assertThat(status("Authorization", basic("payments", "another horse"))).isEqualTo(200);
        // A login is cached for a few seconds, but the old password must fail at once.
        assertThat(status("Authorization", right)).isEqualTo(401);
    }

    private int status(String header, String value) {
        return spring.get("payments/default", header, value).status();
    }
}
