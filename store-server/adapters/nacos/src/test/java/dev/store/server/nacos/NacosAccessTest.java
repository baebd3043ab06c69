package dev.store.server.nacos;

import static dev.store.server.nacos.RpcClient.entry;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.OneSecuredNode.PASSWORD;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.Grant;
import dev.store.server.testing.OneSecuredNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests logins, permissions and secrets with a narrow role. */
@Tag("slow")
class NacosAccessTest extends NacosNode {
    private static final String INSTANCE = "'ip':'10.0.0.1','port':80";
    private static final String LOGIN = "username=pay&password=" + PASSWORD.replace(' ', '+');

    private Path audit = Path.of("");
    private @Nullable TestAccessControl access;

    @Override
    Map<String, String> settings(Path directory) throws IOException {
        audit = directory.resolve("audit.log");
        var _ = MasterKeyFile.add(directory.resolve("master.key"));
        return Map.of("secrets.key-file", directory.resolve("master.key").toString(), "audit.file", audit.toString());
    }

    @BeforeAll
    void secure() {
        access = TestAccessControl.enforce(node()).role("pay", grants("pay", "g/pay"));
        TestCluster.awaitServed("the user", () -> {
            var _ = AccessGrpc.newBlockingStub(access().as("root")).changeUser(OneSecuredNode.user("pay", "pay"));
        });
        publish(text("g/pay", "1"), text("g/other", "1"));
    }

    private TestAccessControl access() {
        return Objects.requireNonNull(access);
    }

    static Grant[] grants(String services, String entries) {
        return Map.of(AccessKind.ACCESS_KIND_SERVICES, services, AccessKind.ACCESS_KIND_CONFIGURATION, entries)
                .entrySet()
                .stream()
                .map(kind -> OneSecuredNode.keys(kind.getValue()).toBuilder()
                        .setKind(kind.getKey())
                        .build())
                .toArray(Grant[]::new);
    }

    private void publish(ConfigDraft.Builder... drafts) {
        var _ = ConfigGrpc.newBlockingStub(access().as("root")).publish(release(drafts));
    }

    private String token() {
        return http().json("POST", "v1/auth/login?" + LOGIN).path("accessToken").asString();
    }

    @Test
    void loginsShareATokenAndAreAuditedWithoutTheirPassword() {
        assertThat(http().json("POST", "v3/auth/user/login?" + LOGIN)
                        .path("accessToken")
                        .asString())
                .isEqualTo(token());
        assertThat(http().send("POST", "v1/auth/users/login", "username=pay&password=guessed")
                        .statusCode())
                .isEqualTo(403);
        // Node's naming client never logs in.
        http().ok("GET", "v1/ns/instance/list?serviceName=pay&" + LOGIN);

        await("the audit log", () -> contentOf(audit.toFile()).contains("/nacos/v1/auth/users/login"));
        assertThat(contentOf(audit.toFile()))
                .contains("/nacos/v3/auth/user/login")
                .doesNotContain("guessed", "horse", token());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ConfigQuery        | {'group':'g','dataId':'NAME'}
            ConfigPublish      | {'group':'g','dataId':'NAME-new','content':'x'}
            ConfigRemove       | {'group':'g','dataId':'NAME-new'}
            ConfigRemove       | {'group':'g','dataId':'NAME','tag':'t'}
            ConfigBatchListen  | {'configListenContexts':[{'group':'g','dataId':'NAME'}]}
            Instance           | {'serviceName':'NAME','type':'registerInstance','instance':{'ip':'h','port':1}}
            Instance           | {'serviceName':'NAME','type':'deregisterInstance','instance':{'ip':'h','port':1}}
            BatchInstance      | {'serviceName':'NAME','type':'batchRegisterInstance','instances':[]}
            PersistentInstance | {'serviceName':'NAME','type':'registerInstance','instance':{'ip':'h','port':2}}
            PersistentInstance | {'serviceName':'NAME','type':'deregisterInstance','instance':{'ip':'h','port':2}}
            ServiceQuery       | {'serviceName':'NAME'}
            SubscribeService   | {'serviceName':'NAME','subscribe':true}
            """)
    void eachPayloadNeedsThePermissionForItsName(String type, String json) {
        try (RpcClient client = RpcClient.connect(node())) {
            client.as(token()).ok(type, json.replace("NAME", "pay"));
            client.fails(403, type, json.replace("NAME", "other"));
            client.as("").fails(403, type, json.replace("NAME", "pay"));
            client.as("forged").fails(403, type, json.replace("NAME", "pay"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST v1/ns/instance?serviceName=NAME", "PUT v1/ns/instance?serviceName=NAME",
                        "GET v1/ns/instance?serviceName=NAME",
                "PUT v1/ns/instance/beat?serviceName=NAME", "DELETE v1/ns/instance?serviceName=NAME",
                        "GET v1/ns/instance/list?serviceName=NAME",
                "GET v1/cs/configs?dataId=NAME", "GET v1/cs/configs?dataId=NAME&show=all",
                        "GET v1/cs/configs?dataId=NAME&beta=true",
                "POST v1/cs/configs?dataId=NAME-new&content=x", "DELETE v1/cs/configs?dataId=NAME-new",
                        "DELETE v1/cs/configs?dataId=NAME&beta=true"
            })
    void eachRouteNeedsThePermissionForItsName(String request) {
        String method = request.split(" ", 2)[0];
        String path = request.split(" ", 2)[1] + "&group=g&ip=10.0.0.3&port=3";
        String token = "&accessToken=" + token();
        http().ok("POST", "v1/ns/instance?serviceName=pay&ip=10.0.0.3&port=3" + token);

        http().ok(method, path.replace("NAME", "pay") + token);
        assertThat(http().send(method, path.replace("NAME", "other") + token, "")
                        .statusCode())
                .isEqualTo(403);
        assertThat(http().send(method, path.replace("NAME", "pay"), "").statusCode())
                .isEqualTo(403);
    }

    @Test
    void longPollNeedsThePermissionForItsEntry() {
        for (String name : List.of("pay", "other")) {
            assertThat(http().send(
                                    "POST",
                                    "v1/cs/configs/listener",
                                    "Listening-Configs=" + name + "%02g%02%01",
                                    "accessToken",
                                    token())
                            .statusCode())
                    .isEqualTo(name.equals("pay") ? 200 : 403);
        }
    }

    @Test
    void listsAndBatchesLeaveOutWhatTheClientMayNotRead() {
        http().ok(
                        "POST",
                        "v1/ns/instance?serviceName=other&ip=h&port=1&ephemeral=false&accessToken="
                                + TestAccessControl.secret("root"));
        try (RpcClient client = RpcClient.connect(node()).as(token())) {
            client.register("pay", INSTANCE);

            assertThat(client.ok("ServiceList", "{}").path("serviceNames").toString())
                    .contains("pay")
                    .doesNotContain("other");
            assertThat(http().ok("GET", "v1/cs/configs?search=blur&accessToken=" + token()))
                    .contains("pay")
                    .doesNotContain("other");
            assertThat(client.ok(
                                    "ConfigBatchListen",
                                    "{'configListenContexts':[" + entry("pay", "") + "," + entry("other", "") + "]}")
                            .findValuesAsString("dataId"))
                    .containsExactly("pay");
        }
    }

    @Test
    void lossOfAPermissionEndsTheConnection() {
        access().role("brief", grants("brief", "g/brief")).token("brief", "brief");
        try (RpcClient subscriber = RpcClient.connect(node()).as(TestAccessControl.secret("brief"));
                RpcClient listener = RpcClient.connect(node()).as(TestAccessControl.secret("brief"))) {
            subscriber.subscribe("brief");
            listener.listen("brief", "");

            access().revoke("brief");
            publish(text("g/brief", "1"));

            await("the ends", () -> subscriber.isEnded() && listener.isEnded());
            assertThat(listener.hasPush()).isFalse();
            listener.fails(301, "HealthCheck", "{}");
        }
    }

    @Test
    void secretIsWithheldEvenFromAnAdministrator() {
        await("the feature level", () -> node().server().replica().featureLevel() >= 9);
        publish(text("g/secret", "hunter2").setSecret(true));
        String root = TestAccessControl.secret("root");
        try (RpcClient client = RpcClient.connect(node()).as(root)) {
            assertThat(client.fails(403, "ConfigQuery", entry("secret", ""))).contains("nacos.serve-secrets");
            assertThat(client.listen("secret", "")).isFalse();
            client.fails(403, "ConfigPublish", entry("secret", "'content':'x','casMd5':'0'"));
        }
        for (String read : List.of("dataId=secret", "dataId=secret&show=all", "search=blur")) {
            assertThat(http().send("GET", "v1/cs/configs?group=g&accessToken=" + root + "&" + read, "")
                            .body())
                    .doesNotContain("hunter2");
        }
    }
}
