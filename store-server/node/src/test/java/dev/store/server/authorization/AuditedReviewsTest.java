package dev.store.server.authorization;

import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewGetRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleRequest;
import dev.store.api.v1.ReviewSubmitRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests what the audit log records about reviews, and that a change request keeps a secret. */
class AuditedReviewsTest {
    private static final String MARKER = "r3qu3st3d-marker";

    @TempDir
    static Path directory;

    private static AuditedNode node;

    @BeforeAll
    static void start() throws IOException {
        node = new AuditedNode(directory);
        node.permissions().token("writer", "writer");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void rulesDecisionsAndOverridesAreAdministrativeActions() throws IOException {
        ReviewRuleRequest rule = ReviewRuleRequest.newBuilder().setGroup("pay").build();
        ConfigPublishRequest urgent = release(typed("pay/a", ConfigType.CONFIG_TYPE_TEXT, "3")).toBuilder()
                .setOverrideReason("checkout is down")
                .build();
        node.newLines();

        review("root").setRule(rule);
        review("root").approve(decision(request(typed("pay/a", ConfigType.CONFIG_TYPE_TEXT, "1"))));
        review("root").reject(decision(request(typed("pay/a", ConfigType.CONFIG_TYPE_TEXT, "2"))));
        ConfigGrpc.newBlockingStub(node.permissions().as("root")).publish(urgent);
        review("root").deleteRule(rule);

        List<JsonNode> acts = events("act");
        assertThat(acts)
                .extracting(line -> line.path("method").asString().replace("store.v1.", ""))
                .containsExactly(
                        "Review/SetRule", "Review/Approve", "Review/Reject", "Config/Publish", "Review/DeleteRule");
        assertThat(acts.get(3).toString()).contains("checkout is down");
    }

    @Test
    void aWriteThatAllowsAHarmIsAnAdministrativeAction() throws IOException {
        var config = ConfigGrpc.newBlockingStub(node.permissions().as("writer"));
        node.newLines();

        config.publish(release(typed("emptied/a", ConfigType.CONFIG_TYPE_TEXT, "1")));
        config.publish(release(typed("emptied/a", ConfigType.CONFIG_TYPE_TEXT, "")).toBuilder()
                .addAllow("empty-content")
                .build());

        assertThat(events("act")).singleElement().asString().contains("Config/Publish", "emptied", "empty-content");
    }

    @Test
    void aSecretInARequestIsEncryptedAndShownOnlyByAnAuditedReveal() throws IOException {
        long creation = request(
                typed("vault/db", ConfigType.CONFIG_TYPE_TEXT, MARKER + "-1\n").setSecret(true));
        review("root").approve(decision(creation));
        // The entry stays secret although this draft does not say so.
        long id = request(typed("vault/db", ConfigType.CONFIG_TYPE_TEXT, MARKER + "-2\n"));
        ReviewGetRequest masked = ReviewGetRequest.newBuilder().setId(id).build();
        ReviewGetRequest revealed = masked.toBuilder().setReveal(true).build();
        node.newLines();

        assertThat(review("root").get(masked).toString())
                .contains("masked: true")
                .doesNotContain(MARKER);
        refused(ErrorCode.PERMISSION_DENIED, () -> review("writer").get(revealed));
        assertThat(review("root").get(revealed).getDiffs(0).getUnified())
                .contains("-" + MARKER + "-1\n+" + MARKER + "-2\n");

        assertThat(events("reveal")).singleElement().asString().contains("Review/Get", "vault");
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARKER))
                        .as("%s", file)
                        .isFalse();
            }
        }
    }

    @Test
    void purgesAndTheDeletionOfNamespacesAreAdministrativeActions() throws IOException {
        var config = ConfigGrpc.newBlockingStub(node.permissions().as("root"));
        ConfigKey entry = config.publish(release(typed("old/a", ConfigType.CONFIG_TYPE_TEXT, "1")))
                .getOutcomes(0)
                .getKey();
        config.delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(entry))
                .build());
        node.newLines();

        config.purge(ConfigPurgeRequest.newBuilder().setKey(entry).build());
        NamespacesGrpc.newBlockingStub(node.permissions().as("root"))
                .delete(DeleteNamespaceRequest.newBuilder()
                        .setNamespace("preview")
                        .build());

        assertThat(events("act"))
                .satisfiesExactly(
                        line -> assertThat(line.toString()).contains("Config/Purge", "old"),
                        line -> assertThat(line.toString()).contains("Namespaces/Delete", "preview"));
    }

    @Test
    void anApprovedPurgeIsAuditedWithItsEntry() throws IOException {
        var config = ConfigGrpc.newBlockingStub(node.permissions().as("root"));
        ConfigKey entry = config.publish(release(typed("retired/a", ConfigType.CONFIG_TYPE_TEXT, "1")))
                .getOutcomes(0)
                .getKey();
        config.delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(entry))
                .build());
        node.permissions().token("olga", "operator");
        long id = review("olga")
                .submit(ReviewSubmitRequest.newBuilder()
                        .setChange(ReviewChange.newBuilder()
                                .setPurge(ConfigPurgeRequest.newBuilder().setKey(entry)))
                        .build())
                .getRequest()
                .getId();
        node.newLines();

        review("root").approve(decision(id));

        List<JsonNode> acts = events("act");
        assertThat(acts)
                .satisfiesExactly(
                        line -> assertThat(line.toString()).contains("Config/Purge", "retired", "default"),
                        line -> assertThat(line.toString()).contains("Review/Approve"));
        assertThat(acts.get(0).path("revision")).isEqualTo(acts.get(1).path("revision"));
    }

    private static List<JsonNode> events(String event) throws IOException {
        return node.newLines().stream()
                .filter(line -> line.path("event").asString().equals(event))
                .toList();
    }

    private static ReviewGrpc.ReviewBlockingStub review(String token) {
        return ReviewGrpc.newBlockingStub(node.permissions().as(token));
    }

    private static long request(ConfigDraft.Builder draft) {
        return review("writer")
                .submit(ReviewSubmitRequest.newBuilder()
                        .setChange(ReviewChange.newBuilder().setPublish(release(draft)))
                        .build())
                .getRequest()
                .getId();
    }

    private static ReviewDecisionRequest decision(long id) {
        return ReviewDecisionRequest.newBuilder().setId(id).build();
    }
}
