package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that Consul's HTTP API accepts Store's tokens and applies their roles. */
@Tag("slow")
class ConsulTokensTest extends OneNode {
    private static final String PASSWORD = "correct horse";

    private static ChangeUserRequest user(String name, String role) {
        return ChangeUserRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .setPassword(PASSWORD)
                .addAddRoles(role)
                .build();
    }

    private String secured() {
        AccessGrpc.AccessBlockingStub access = AccessGrpc.newBlockingStub(node().channel());
        TestCluster.awaitServed("the first user", () -> access.changeUser(user("root", "administrator")));
        Grant keys = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("app/")))
                .build();
        var _ = access.changeRole(ChangeRoleRequest.newBuilder()
                .setName("app")
                .setCreate(true)
                .addAddGrants(keys)
                .build());
        var _ = access.changeUser(user("app", "app"));
        String token = access.login(LoginRequest.newBuilder()
                        .setUser("app")
                        .setPassword(PASSWORD)
                        .build())
                .getToken();
        var _ = access.setAccessMode(SetAccessModeRequest.newBuilder()
                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                .build());
        return token;
    }

    @Test
    void aTokenHasThePermissionsOfItsRoles() {
        String token = secured();
        int port = node().server().clientPort();
        ConsulClient anonymous = new ConsulClient(port);
        ConsulClient app = new ConsulClient(port, token);

        assertThat(app.put("kv/app/a?flags=1", "1").body()).isEqualTo("true");
        assertThat(app.get("kv/app/a?raw").body()).isEqualTo("1");
        assertThat(anonymous.get("kv/app/a?raw&token=" + token).body()).isEqualTo("1");
        assertThat(app.put("kv/other", "1").status()).isEqualTo(403);
        assertThat(anonymous.get("kv/app/a").status()).isEqualTo(403);
        assertThat(anonymous.get("kv/app/?recurse&index=1&wait=5s").status()).isEqualTo(403);
        assertThat(new ConsulClient(port, "wrong").get("kv/app/a").body()).startsWith("ACL not found");
    }
}
