package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.server.testing.TestAccessControl;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the value of a secret arrives as it is written, or that its publisher is warned. */
class SecretValuesTest {
    @TempDir
    static Path directory;

    private static AuditedNode node;
    private static ConfigGrpc.ConfigBlockingStub root;

    @BeforeAll
    static void start() throws IOException {
        node = new AuditedNode(directory);
        root = ConfigGrpc.newBlockingStub(node.permissions().as("root"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ConfigPublishRequest.Builder release(String group, String name, String content, boolean secret) {
        return ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigDraft.newBuilder()
                        .setKey(ConfigKey.newBuilder().setGroup(group).setName(name))
                        .setType(ConfigType.CONFIG_TYPE_YAML)
                        .setContent(ByteString.copyFromUtf8(content))
                        .setSecret(secret));
    }

    @Test
    void everyWayToPublishRefusesAChangedValueWithoutQuotingIt() {
        root.publish(release("vault", "pin", "pin: '004217'", true).build());
        // The entry stays secret, although this draft does not say so.
        ConfigPublishRequest.Builder release = release("vault", "pin", "pin: 004217", false);
        ConfigDraft draft = release.getDrafts(0);
        List<ThrowingCallable> writes = List.of(
                () -> root.publish(release.clone().setDryRun(true).build()),
                () -> root.publish(release.build()),
                () -> root.startGray(ConfigStartGrayRequest.newBuilder()
                        .setDraft(draft)
                        .setRule(ConfigGrayRule.newBuilder().setPercent(1))
                        .build()));

        assertThat(writes)
                .allSatisfy(write -> assertThatThrownBy(write)
                        .hasMessageContainingAll("line 1: ", "put it in quotes")
                        .hasMessageNotContaining("004217"));
        assertThat(root.validate(ConfigValidateRequest.newBuilder()
                                .setKey(draft.getKey())
                                .setType(draft.getType())
                                .setContent(draft.getContent())
                                .build())
                        .getProblemsList())
                .singleElement()
                .matches(problem -> !problem.getWarning() && problem.getLine() == 1);
        assertThat(root.publish(release.setDrafts(0, draft.toBuilder().setRestored(true))
                                .build())
                        .getWarningsList())
                .anyMatch(warning -> warning.contains("put it in quotes"));
    }

    @Test
    void theSpringEndpointReplacesItsOwnPlaceholdersButNotThoseInASecret() throws Exception {
        root.publish(release("vault", "db", "pw: 'a${b:c}d'", true).build());
        root.publish(release("spring", "shop.yml", "b: B\npw: ${vault/db:pw}\nurl: x-${pw}-${b}", false)
                .build());
        root.publish(
                release("spring", "file.txt", "x-${vault/db:pw}-${b}", false).build());

        for (String path : List.of(
                "shop-default.yml", "shop-default.json", "shop-default.properties", "shop/default/spring/file.txt")) {
            assertThat(spring(path)).as(path).contains("x-a${b:c}d-B");
        }
        assertThat(spring("shop/default")).contains("\"a${b:c}d\"");
        assertThat(spring("shop-default.yml?resolvePlaceholders=false")).contains("a${b:c}d", "x-${pw}-${b}");
    }

    private static String spring(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.node().clientEndpoint() + "/spring/" + path))
                .header("Authorization", "Bearer " + TestAccessControl.secret("root"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
