package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewGetRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who is told about an entry that becomes secret, and the way back to a plain entry. */
class PlainAgainTest {
    private static final String MARKER = "f0rm3r-s3cr3t";

    @TempDir
    static Path directory;

    private static AuditedNode node;

    @BeforeAll
    static void start() throws IOException {
        node = new AuditedNode(directory);
        node.permissions()
                .role("manager", grant(AccessAction.ACCESS_ACTION_MANAGE))
                .role("revealer", grant(AccessAction.ACCESS_ACTION_REVEAL))
                .token("app", "reader")
                .token("writer", "writer")
                .token("manager", "writer", "manager")
                .token("revealer", "writer", "revealer")
                .token("both", "writer", "manager", "revealer");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Grant grant(AccessAction action) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .addActions(action)
                .build();
    }

    private static ConfigGrpc.ConfigBlockingStub config(String token) {
        return ConfigGrpc.newBlockingStub(node.permissions().as(token));
    }

    private static ReviewGrpc.ReviewBlockingStub review(String token) {
        return ReviewGrpc.newBlockingStub(node.permissions().as(token));
    }

    private static ConfigKey key(String group) {
        return ConfigKey.newBuilder().setGroup(group).setName("a").build();
    }

    private static ConfigDraft.Builder draft(String group, String content) {
        return ConfigDraft.newBuilder().setKey(key(group)).setContent(ByteString.copyFromUtf8(content));
    }

    private static ConfigPublishRequest release(ConfigDraft.Builder draft) {
        return ConfigPublishRequest.newBuilder()
                .addDrafts(draft)
                .addAllAllow(draft.getSecret() ? List.of("lost-readers") : List.of())
                .build();
    }

    private static List<String> publish(String token, ConfigDraft.Builder draft) {
        return config(token).publish(release(draft)).getWarningsList();
    }

    private static ReviewSubmitResponse submit(String token, ConfigDraft.Builder draft) {
        return review(token)
                .submit(ReviewSubmitRequest.newBuilder()
                        .setChange(ReviewChange.newBuilder().setPublish(release(draft)))
                        .build());
    }

    private static String read(String group, long version) {
        return config("app")
                .get(ConfigGetRequest.newBuilder()
                        .setKey(key(group))
                        .setVersion(version)
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }

    private static List<String> adminActions() throws IOException {
        return node.newLines().stream()
                .filter(line -> line.path("event").asString().equals("act"))
                .map(Object::toString)
                .toList();
    }

    @Test
    void theWriterAndTheApproverLearnWhoLosesAccess() {
        publish("writer", draft("lost", "1"));
        ConfigDraft.Builder secret = draft("lost", "2").setSecret(true);

        List<List<String>> warnings = List.of(
                config("writer")
                        .publish(release(secret).toBuilder().setDryRun(true).build())
                        .getWarningsList(),
                submit("writer", secret).getWarningsList(),
                publish("writer", secret),
                publish("writer", draft("spring", "new").setSecret(true)));

        assertThat(warnings)
                .allSatisfy(some -> assertThat(some.toString())
                        .contains("lose access", "token:app", "token:manager", "reader")
                        .doesNotContain("revealer", "token:both", "administrator"));
        assertThat(publish("writer", secret)).isEmpty();
        assertThat(publish("writer", draft("fresh", "1").setSecret(true))).isEmpty();
    }

    @Test
    void theWayBackNeedsManageAndRevealIsAuditedAndKeepsOldVersionsSecret() throws Exception {
        publish("writer", draft("back", "1"));
        publish("writer", draft("back", MARKER).setSecret(true));
        long stale = submit("writer", draft("back", MARKER + "-requested"))
                .getRequest()
                .getId();
        ConfigDraft.Builder plain = draft("back", "3").setPlain(true);
        for (String token : List.of("writer", "manager", "revealer")) {
            assertThatThrownBy(() -> publish(token, plain)).hasMessageContaining("PERMISSION_DENIED");
        }
        node.newLines();

        publish("both", plain);

        assertThat(adminActions()).singleElement().asString().contains("token:both", "back", "\"plain\":true");
        assertThat(read("back", 0)).isEqualTo("3");
        assertThatThrownBy(() -> read("back", 2)).hasMessageContaining("PERMISSION_DENIED");
        assertThat(review("app")
                        .get(ReviewGetRequest.newBuilder().setId(stale).build())
                        .toString())
                .doesNotContain(MARKER);
        assertThatThrownBy(() -> config("writer")
                        .rollback(ConfigRollbackRequest.newBuilder()
                                .setKey(key("back"))
                                .setToVersion(2)
                                .build()))
                .hasMessageContaining("no longer secret");

        // The application that was locked out resumes from its last plain version.
        var call = ConfigGrpc.newBlockingV2Stub(node.permissions().as("app"))
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .subscribe();
        call.write(ConfigSubscribeRequest.newBuilder()
                .setStart(ConfigSubscription.newBuilder()
                        .addEntries(key("back"))
                        .addKnown(ConfigKnown.newBuilder().setKey(key("back")).setVersion(1)))
                .build());
        assertThat(call.read().getChangesList())
                .extracting(change -> change.getEntry().getContent().toStringUtf8())
                .containsExactly("3");
        call.cancel("done", null);

        publish("writer", draft("back", "4"));
        assertThat(read("back", 0)).isEqualTo("4");
    }

    @Test
    void aDeletedSecretBecomesPlainOnlyWithApproval() throws IOException {
        publish("writer", draft("gone", MARKER).setSecret(true));
        config("writer")
                .delete(ConfigDeleteRequest.newBuilder()
                        .addDeletions(ConfigDeletion.newBuilder().setKey(key("gone")))
                        .build());
        review("root").setRule(ReviewRuleRequest.newBuilder().setGroup("gone").build());
        ConfigDraft.Builder plain =
                draft("gone", "004217").setType(ConfigType.CONFIG_TYPE_YAML).setPlain(true);

        assertThat(submit("writer", draft("gone", "2")).getWarningsList())
                .anyMatch(text -> text.contains("secret again"));
        assertThatThrownBy(() -> publish("both", plain)).hasMessageContaining("needs approval");
        assertThatThrownBy(() -> submit("writer", plain)).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> config("both")
                        .startGray(ConfigStartGrayRequest.newBuilder()
                                .setDraft(plain)
                                .build()))
                .hasMessageContaining("false in a canary release");
        node.newLines();
        ReviewSubmitResponse submitted = submit("both", plain);
        assertThat(submitted.getWarningsList()).anyMatch(text -> text.contains("will not arrive as written"));
        assertThat(review("app")
                        .get(ReviewGetRequest.newBuilder()
                                .setId(submitted.getRequest().getId())
                                .build())
                        .toString())
                .contains("becomes plain")
                .doesNotContain("004217");
        assertThat(adminActions()).isEmpty();

        review("root")
                .approve(ReviewDecisionRequest.newBuilder()
                        .setId(submitted.getRequest().getId())
                        .build());

        assertThat(adminActions()).anyMatch(line -> line.contains("\"plain\":true"));
        assertThat(read("gone", 0)).isEqualTo("004217");
    }
}
