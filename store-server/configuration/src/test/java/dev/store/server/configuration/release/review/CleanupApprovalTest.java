package dev.store.server.configuration.release.review;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.ReviewChange;
import dev.store.server.configuration.upkeep.RetentionSweep;
import dev.store.server.kernel.records.RecordAge;
import dev.store.server.testing.OneReviewNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that purges and the deletion of a namespace respect approval rules, and that retention leaves requests valid. */
class CleanupApprovalTest extends OneReviewNode {
    @Test
    void aPurgeNeedsApprovalAndManageButNotWrite() {
        access.token("olga", "operator", "approver");
        publishAndDelete();
        require("pay");
        ConfigPurgeRequest purge = purge();
        refused(ErrorCode.APPROVAL_REQUIRED, () -> config("alice").purge(purge));
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> submit("carol", ReviewChange.newBuilder().setPurge(purge)));

        long id = submit("alice", ReviewChange.newBuilder().setPurge(purge));
        assertThat(show("olga", id).getDiffs(0).getDetails(0)).startsWith("Removes the deleted entry");
        review("olga").approve(decision(id));

        refused(ErrorCode.CONFIG_NOT_FOUND, this::history);
    }

    @Test
    void aDeletionMakesARequestStaleButRetentionDoesNot() {
        long before = request("alice", ENTRY, "early");
        publishAndDelete();
        long after = request("alice", ENTRY, "late");
        config("alice")
                .setRetention(ConfigSetRetentionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup("pay")
                        .setRetention(ConfigRetention.newBuilder().setMaxVersions(1))
                        .build());
        RetentionSweep.run(node().server().replica(), (timestampMs, revision) -> 0);
        assertThat(history()).hasSize(1);

        refused(ErrorCode.VERSION_CONFLICT, () -> review("bob").approve(decision(before)));
        assertThat(review("bob").approve(decision(after)).getOutcomes(0).getVersion())
                .isEqualTo(3);
    }

    @Test
    void aStaleRequestStaysStaleAfterAPurge() {
        long creation = request("alice", ENTRY, "early");
        long other = request("alice", "pay/other", "early");
        publishAndDelete();
        long retention = submit("alice", ReviewChange.newBuilder().setSetRetention(ownRetention(5)));
        config("alice").setRetention(ownRetention(7));

        config("alice").purge(purge());

        assertStale(creation);
        assertStale(retention);
        review("bob").approve(decision(other));
        review("bob").approve(decision(request("alice", ENTRY, "late")));
    }

    @Test
    void aStaleRequestStaysStaleAfterItsEntryExpires() {
        long id = request("alice", ENTRY, "early");
        publishAndDelete();

        RecordAge later = (timestampMs, revision) -> Duration.ofDays(31).toMillis();
        // The first sweep may only archive the entry.
        RetentionSweep.run(node().server().replica(), later);
        RetentionSweep.run(node().server().replica(), later);

        refused(ErrorCode.CONFIG_NOT_FOUND, this::history);
        assertStale(id);
    }

    @Test
    void aNewSchemaOrRetentionMakesAPurgeRequestStale() {
        publishAndDelete();
        long first = submit("alice", ReviewChange.newBuilder().setPurge(purge()));
        config("alice").setRetention(ownRetention(1_000));
        assertStale(first);

        long second = submit("alice", ReviewChange.newBuilder().setPurge(purge()));
        config("alice")
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup("pay")
                        .setName("limits")
                        .setSchema(ByteString.copyFromUtf8("{}"))
                        .build());
        assertStale(second);

        long third = submit("alice", ReviewChange.newBuilder().setPurge(purge()));
        review("bob").approve(decision(third));
        refused(ErrorCode.CONFIG_NOT_FOUND, this::history);
    }

    @Test
    void aNamespaceWithRulesIsDeletedOnlyByAnOverrideAndItsRequestIdsContinue() {
        require("pay");
        long id = request("alice", ENTRY, "one");
        refused(ErrorCode.APPROVAL_REQUIRED, () -> deleteNamespace("root", ""));
        refused(ErrorCode.PERMISSION_DENIED, () -> deleteNamespace("alice", "retired"));

        assertThat(deleteNamespace("root", "retired")).isTrue();

        assertThat(request("alice", ENTRY, "two")).isEqualTo(id + 1);
    }

    private void assertStale(long id) {
        assertThat(show("bob", id).getRequest().getState()).isEqualTo(ChangeRequest.State.STATE_STALE);
        refused(ErrorCode.VERSION_CONFLICT, () -> review("bob").approve(decision(id)));
    }

    private ConfigPurgeRequest purge() {
        return ConfigPurgeRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key(ENTRY))
                .build();
    }

    private ConfigSetRetentionRequest ownRetention(int versions) {
        return ConfigSetRetentionRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("pay")
                .setName("limits")
                .setRetention(ConfigRetention.newBuilder().setMaxVersions(versions))
                .build();
    }

    private boolean deleteNamespace(String token, String reason) {
        return NamespacesGrpc.newBlockingStub(access.as(token))
                .delete(DeleteNamespaceRequest.newBuilder()
                        .setNamespace(namespace)
                        .setOverrideReason(reason)
                        .build())
                .getDone();
    }

    private void publishAndDelete() {
        config("alice").publish(publication(ENTRY, "one").build());
        config("alice")
                .delete(ConfigDeleteRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDeletions(ConfigDeletion.newBuilder().setKey(key(ENTRY)))
                        .build());
    }
}
