package dev.store.server.configuration.release.review;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.release;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ChangeRequest.State;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDetails;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewDecisionResponse;
import dev.store.api.v1.ReviewDiff;
import dev.store.api.v1.ReviewGetResponse;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewHarm;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewPreviewRequest;
import dev.store.api.v1.ReviewPreviewResponse;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.testing.OneReviewNode;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests approval rules and change requests. */
class ReviewServiceTest extends OneReviewNode {
    @Test
    void anApprovalPublishesTheRequestedContentAndTheHistoryNamesBothPrincipals() {
        config("alice").publish(publication(ENTRY, "max: 1\n").build());
        require("pay");
        ConfigPublishRequest.Builder change = publication(ENTRY, "max: 2\n").setComment("more");
        change.getDraftsBuilder(0).putLabels("team", "a");

        long id = submit("alice", ReviewChange.newBuilder().setPublish(change));

        assertThat(newest(ENTRY).getVersion()).isEqualTo(1);
        ReviewGetResponse shown = show("bob", id);
        assertThat(shown.getCannotApprove()).isEmpty();
        assertThat(shown.getDiffs(0).getUnified()).contains("-max: 1\n+max: 2\n");
        assertThat(shown.getDiffs(0).getDetailsList()).containsExactly("Label team: \"a\".");

        ReviewDecisionResponse approved = review("bob").approve(decision(id));

        assertThat(approved.getOutcomes(0).getVersion()).isEqualTo(2);
        assertThat(approved.getRequest().getClosedBy()).isEqualTo("token:bob");
        assertThat(approved.getRequest().getClosedAtMs()).isPositive();
        ConfigEntry version = newest(ENTRY);
        assertThat(version.getContent().toStringUtf8()).isEqualTo("max: 2\n");
        assertThat(version.getRevision()).isEqualTo(approved.getHeader().getRevision());
        assertThat(version.getPrincipal()).isEqualTo("token:alice");
        assertThat(version.getReview().getApprover()).isEqualTo("token:bob");
        refused(ErrorCode.REQUEST_CLOSED, () -> review("bob").approve(decision(id)));
        refused(ErrorCode.REQUEST_CLOSED, () -> review("bob").reject(decision(id)));
    }

    @Test
    void everyKindOfWriteNeedsApprovalAndIsMadeByIt() {
        config("alice").publish(publication(ENTRY, "{}").build());
        require("");
        ConfigSetSchemaRequest schema = ConfigSetSchemaRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("pay")
                .setSchema(ByteString.copyFromUtf8("{}"))
                .setForce(true)
                .build();
        ConfigDeleteSchemaRequest noSchema = ConfigDeleteSchemaRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("pay")
                .build();
        ConfigSetRetentionRequest retention = ConfigSetRetentionRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("pay")
                .setRetention(ConfigRetention.newBuilder().setMaxVersions(50))
                .build();
        ConfigPublishRequest publish = publication(ENTRY, "2").build();
        ConfigPublishRequest policy =
                release(typed("store.traffic/pay", ConfigType.CONFIG_TYPE_YAML, "routes: []\n")).toBuilder()
                        .setNamespace(namespace)
                        .build();
        ConfigRollbackRequest rollback = ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key(ENTRY))
                .setToVersion(1)
                .build();
        ConfigDeleteRequest delete = ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace)
                .addDeletions(ConfigDeletion.newBuilder().setKey(key(ENTRY)))
                .build();
        ConfigGrpc.ConfigBlockingStub root = config("root");

        reviewed(() -> root.setSchema(schema), ReviewChange.newBuilder().setSetSchema(schema), "Attaches a schema");
        reviewed(() -> root.deleteSchema(noSchema), ReviewChange.newBuilder().setDeleteSchema(noSchema), "-{}");
        reviewed(
                () -> root.setRetention(retention),
                ReviewChange.newBuilder().setSetRetention(retention),
                "becomes 50 versions");
        reviewed(() -> root.publish(policy), ReviewChange.newBuilder().setPublish(policy), "+routes: []");
        reviewed(() -> root.publish(publish), ReviewChange.newBuilder().setPublish(publish), "+2");
        reviewed(() -> root.rollback(rollback), ReviewChange.newBuilder().setRollback(rollback), "+{}");
        reviewed(() -> root.delete(delete), ReviewChange.newBuilder().setDelete(delete), "Deletes the entry");
        reviewed(
                () -> root.startGray(canary("3")),
                ReviewChange.newBuilder().setStartGray(canary("3")),
                "50 % of the instances");

        assertThat(history())
                .extracting(version -> version.getReview().getRequestId())
                .containsExactly(8L, 7L, 6L, 5L, 0L);
    }

    private void reviewed(Runnable direct, ReviewChange.Builder change, String shown) {
        refused(ErrorCode.APPROVAL_REQUIRED, direct::run);
        long id = submit("alice", change);
        ReviewDiff diff = show("bob", id).getDiffs(0);
        assertThat(diff.getUnified() + diff.getDetailsList()).contains(shown);
        review("bob").approve(decision(id));
    }

    @Test
    void dryRunsUnchangedContentAndOtherGroupsNeedNoApproval() {
        config("alice").publish(publication(ENTRY, "1").build());
        require("pay");

        assertThat(config("carol")
                        .publish(publication(ENTRY, "2").setDryRun(true).build())
                        .getOutcomes(0)
                        .getChanged())
                .isTrue();
        assertThat(config("carol")
                        .publish(publication(ENTRY, "1").build())
                        .getOutcomes(0)
                        .getChanged())
                .isFalse();
        config("carol")
                .publish(publication("payroll/a", "1")
                        .addDrafts(text(ENTRY, "1"))
                        .build());
        refused(
                ErrorCode.APPROVAL_REQUIRED,
                () -> config("carol")
                        .publish(publication("payroll/a", "2")
                                .addDrafts(text(ENTRY, "2"))
                                .build()));
        assertThat(submit("carol", ReviewChange.newBuilder().setPublish(publication(ENTRY, "1"))))
                .isZero();
    }

    @Test
    void aClientThatDoesNotKnowTheErrorCodeSeesADefiniteDenial() {
        require("pay");

        StoreException error = refused(
                ErrorCode.APPROVAL_REQUIRED,
                () -> config("carol").publish(publication(ENTRY, "1").build()));

        StoreException older = GrpcErrors.fromStatus(GrpcErrors.toGrpc(error).getStatus(), null, null);
        assertThat(older.code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(older).hasMessageContaining("needs approval");
    }

    @Test
    void aChangedBaseMakesARequestStale() {
        require("pay");
        long first = request("alice", ENTRY, "1");
        long second = request("alice", ENTRY, "2");
        review("bob").approve(decision(first));
        review("bob")
                .approve(decision(submit(
                        "alice",
                        ReviewChange.newBuilder()
                                .setDelete(ConfigDeleteRequest.newBuilder()
                                        .addDeletions(
                                                ConfigDeletion.newBuilder().setKey(key(ENTRY)))))));

        assertThat(show("bob", second).getRequest().getState()).isEqualTo(State.STATE_STALE);
        assertThat(refused(ErrorCode.VERSION_CONFLICT, () -> review("bob").approve(decision(second))))
                .hasMessageContaining("stale");
        assertThat(review("bob").reject(decision(second)).getRequest().getState())
                .isEqualTo(State.STATE_REJECTED);
    }

    @Test
    void onlyAnotherPrincipalWithThePermissionApproves() {
        require("pay");
        long id = request("alice", ENTRY, "1");

        assertThat(refused(ErrorCode.PERMISSION_DENIED, () -> review("alice").approve(decision(id))))
                .hasMessageContaining("another principal");
        assertThat(refused(ErrorCode.PERMISSION_DENIED, () -> review("carol").approve(decision(id))))
                .hasMessageContaining("approve");
        refused(ErrorCode.PERMISSION_DENIED, () -> review("carol").reject(decision(id)));
        refused(ErrorCode.REQUEST_NOT_FOUND, () -> review("dave").approve(decision(id)));
        refused(ErrorCode.REQUEST_NOT_FOUND, () -> show("dave", id));
        assertThat(list("dave", 0).getRequestsList()).isEmpty();
        assertThat(review("dave")
                        .listRules(ReviewListRulesRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .getRulesList())
                .isEmpty();
        assertThat(review("alice").reject(decision(id)).getRequest().getState()).isEqualTo(State.STATE_WITHDRAWN);
    }

    @Test
    void aTokenCountsAsItsCreator() {
        ReviewGrpc.ReviewBlockingStub first = tokenOfRoot("first");
        ReviewGrpc.ReviewBlockingStub second = tokenOfRoot("second");
        long ofToken = first.submit(submission(ReviewChange.newBuilder().setPublish(publication(ENTRY, "1"))))
                .getRequest()
                .getId();
        long ofCreator = request("root", ENTRY, "2");
        access.revoke("first");

        refused(ErrorCode.PERMISSION_DENIED, () -> review("root").approve(decision(ofToken)));
        refused(ErrorCode.PERMISSION_DENIED, () -> second.approve(decision(ofToken)));
        refused(ErrorCode.PERMISSION_DENIED, () -> second.approve(decision(ofCreator)));
        review("bob").approve(decision(ofToken));
    }

    private ReviewGrpc.ReviewBlockingStub tokenOfRoot(String name) {
        String secret = AccessGrpc.newBlockingStub(access.as("root"))
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .addRoles("administrator")
                        .build())
                .getSecret();
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + secret);
        return ReviewGrpc.newBlockingStub(
                ClientInterceptors.intercept(node().channel(), MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    @Test
    void anApprovedCanaryIsWidenedAndPromotedFreelyButNotReplaced() {
        require("pay");
        long id = submit("alice", ReviewChange.newBuilder().setStartGray(canary("1")));
        assertThat(review("bob").approve(decision(id)).getOutcomes(0).getVersion())
                .isEqualTo(1);

        config("carol").startGray(widening());
        refused(ErrorCode.APPROVAL_REQUIRED, () -> config("carol").startGray(canary("2")));
        config("carol").promoteGray(end());

        assertThat(newest(ENTRY).getReview().getApprover()).isEqualTo("token:bob");
        assertThat(newest(ENTRY).getPrincipal()).isEqualTo("token:alice");
    }

    @Test
    void aCanaryFromBeforeTheRuleNeedsApprovalToGoOnButNotToAbort() {
        config("carol").startGray(canary("1"));
        require("pay");

        refused(ErrorCode.APPROVAL_REQUIRED, () -> config("carol").startGray(widening()));
        refused(ErrorCode.APPROVAL_REQUIRED, () -> config("carol").promoteGray(end()));
        config("carol").abortGray(end());

        config("root")
                .startGray(canary("2").toBuilder().setOverrideReason("outage").build());
        reviewed(
                () -> config("carol").promoteGray(end()),
                ReviewChange.newBuilder().setPromoteGray(end()),
                "+2");
        assertThat(newest(ENTRY).getCanarySteps(0).getReview().getApprover()).isEqualTo("token:bob");
    }

    @Test
    void aPreviewReportsTheApprovalAndTheHarmsThatTheWriteIsRefusedFor() {
        config("carol").publish(publication(ENTRY, "1").build());
        ReviewChange.Builder emptying = ReviewChange.newBuilder().setPublish(publication(ENTRY, ""));
        assertThat(preview(emptying).getNeedsApproval()).isFalse();
        assertThat(preview(emptying).getHarmsList())
                .extracting(ReviewHarm::getId)
                .containsExactly("empty-content");
        assertThat(preview(emptying).getWarningsList()).isEmpty();
        require("pay");
        assertThat(preview(emptying).getNeedsApproval()).isTrue();
        assertThat(preview(ReviewChange.newBuilder().setPublish(publication(ENTRY, "1")))
                        .getChanges())
                .isFalse();
        assertThat(history()).hasSize(1);

        review("bob").approve(decision(submit("alice", ReviewChange.newBuilder().setStartGray(canary("2")))));
        ReviewChange.Builder abort = ReviewChange.newBuilder().setAbortGray(end());
        assertThat(List.of(preview(ReviewChange.newBuilder().setPromoteGray(end())), preview(abort)))
                .allMatch(step -> step.getExempt() && !step.getNeedsApproval());
        refused(ErrorCode.INVALID_ARGUMENT, () -> submit("alice", abort));
        refused(ErrorCode.GRAY_ACTIVE, () -> preview(emptying));
    }

    private ReviewPreviewResponse preview(ReviewChange.Builder change) {
        return review("carol")
                .preview(ReviewPreviewRequest.newBuilder()
                        .setNamespace(namespace)
                        .setChange(change)
                        .build());
    }

    @Test
    void aRequestForOtherDetailsShowsThemAndKeepsTheContent() {
        config("carol").publish(publication(ENTRY, "1").build());
        require("pay");
        long id = submit(
                "alice",
                ReviewChange.newBuilder()
                        .setRollback(ConfigRollbackRequest.newBuilder()
                                .setKey(end().getKey())
                                .setToVersion(1)
                                .setDetails(ConfigDetails.newBuilder().setDescription("limits"))));
        assertThat(show("bob", id).getDiffs(0).getDetailsList())
                .containsExactly("Publishes the content of version 1.", "Description: \"limits\".");
        review("bob").approve(decision(id));
        assertThat(newest(ENTRY).getDescription()).isEqualTo("limits");
        assertThat(newest(ENTRY).getContent().toStringUtf8()).isEqualTo("1");
    }

    @Test
    void anOverrideAndTheRemovalOfARuleNeedTheirOwnPermission() {
        require("pay");
        ConfigPublishRequest urgent =
                publication(ENTRY, "1").setOverrideReason("outage").build();

        refused(ErrorCode.PERMISSION_DENIED, () -> config("alice").publish(urgent));
        refused(ErrorCode.PERMISSION_DENIED, () -> review("alice").deleteRule(rule("pay")));
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> config("root")
                        .publish(urgent.toBuilder().setOverrideReason(" ").build()));
        config("root").publish(urgent);
        assertThat(newest(ENTRY).getReview().getOverrideReason()).isEqualTo("outage");

        review("root").deleteRule(rule("pay"));
        refused(ErrorCode.CONFIG_NOT_FOUND, () -> review("root").deleteRule(rule("pay")));
        config("carol").publish(publication(ENTRY, "2").build());
        assertThat(newest(ENTRY).hasReview()).isFalse();
    }

    @Test
    void noWriteThatRacesWithANewRuleLandsAfterIt() {
        for (int round = 0; round < 5; round++) {
            String group = "g" + round;
            CompletableFuture<Long> started = new CompletableFuture<>();
            List<CompletableFuture<Long>> writers = IntStream.range(0, 4)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> publishUntilRefused(group + "/e" + i, started), task -> new Thread(task).start()))
                    .toList();
            started.join();

            long ruleRevision = require(group).getHeader().getRevision();

            assertThat(writers).allSatisfy(writer -> assertThat(writer.join()).isLessThan(ruleRevision));
        }
    }

    private long publishUntilRefused(String entry, CompletableFuture<Long> started) {
        long last = 0;
        try {
            while (true) {
                last = config("carol")
                        .publish(publication(entry, "" + last).build())
                        .getHeader()
                        .getRevision();
                started.complete(last);
            }
        } catch (StatusRuntimeException e) {
            started.complete(last);
            assertThat(GrpcErrors.fromGrpc(e).code()).isEqualTo(ErrorCode.APPROVAL_REQUIRED);
            return last;
        }
    }

    @Test
    void theLargestReleaseCanSpanAGroupPerEntry() {
        require("");
        ConfigPublishRequest.Builder change = ConfigPublishRequest.newBuilder();
        IntStream.range(0, Limits.CONFIG_RELEASE_ENTRIES)
                .forEach(i -> change.addDrafts(text("g" + i + "/a", "\n".repeat(23_000))));

        long id = submit("alice", ReviewChange.newBuilder().setPublish(change));

        assertThat(show("bob", id).getDiffsList())
                .hasSize(64)
                .allMatch(diff -> diff.getUnified().length() > 46_000);
        assertThat(review("bob").approve(decision(id)).getOutcomesList())
                .hasSize(64)
                .allMatch(ConfigOutcome::getChanged);
    }

    @Test
    void retriesReturnTheFirstResponse() {
        ReviewSubmitRequest submit =
                submission(ReviewChange.newBuilder().setPublish(publication(ENTRY, "1"))).toBuilder()
                        .setOperation(OperationId.newBuilder().setClientId(71).setSequence(1))
                        .build();
        ReviewSubmitResponse submitted = review("alice").submit(submit);
        assertThat(review("alice").submit(submit).getRequest()).isEqualTo(submitted.getRequest());
        ReviewDecisionRequest approve = decision(submitted.getRequest().getId()).toBuilder()
                .setOperation(OperationId.newBuilder().setClientId(72).setSequence(1))
                .build();

        ReviewDecisionResponse approved = review("bob").approve(approve);

        assertThat(review("bob").approve(approve).getOutcomesList()).isEqualTo(approved.getOutcomesList());
        assertThat(history()).hasSize(1);
    }

    @Test
    void aPlaceholderIntoAGroupWithoutARuleIsPointedOut() {
        config("alice").publish(publication("pay/old", "${shared/db:host}").build());

        require("pay");
        require("vault");
        long id = request("alice", ENTRY, "${pay/old} ${vault/key} $${escaped/x} ${HOME} $$${open/x}");

        assertThat(show("bob", id).getWarningsList())
                .satisfiesExactly(
                        broken -> assertThat(broken).startsWith(ENTRY + " cannot be resolved"),
                        unreviewed -> assertThat(unreviewed).contains(ENTRY, "starts to use open/x"));
    }

    @Test
    void invalidRequestsAreNotStored() {
        refused(ErrorCode.INVALID_ARGUMENT, () -> submit("alice", ReviewChange.newBuilder()));
        for (ConfigPublishRequest.Builder invalid : List.of(
                publication(ENTRY, "1").setDryRun(true),
                publication(ENTRY, "1").setOverrideReason("x"),
                publication(ENTRY, "1").setNamespace("another"),
                publication("pay/a\0b", "1"))) {
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> submit("alice", ReviewChange.newBuilder().setPublish(invalid)));
        }
        refused(
                ErrorCode.CONTENT_MALFORMED,
                () -> submit(
                        "alice",
                        ReviewChange.newBuilder().setPublish(release(typed(ENTRY, ConfigType.CONFIG_TYPE_JSON, "{")))));
        refused(ErrorCode.PERMISSION_DENIED, () -> request("dave", ENTRY, "1"));
        refused(ErrorCode.REQUEST_NOT_FOUND, () -> show("bob", -1));
        assertThat(list("root", 0).getRequestsList()).isEmpty();
    }

    @Test
    void theOpenRequestsOfARequesterAreLimitedAndListedInPages() {
        IntStream.range(0, Limits.OPEN_CHANGE_REQUESTS_PER_REQUESTER).forEach(i -> request("carol", ENTRY, "" + i));

        refused(ErrorCode.QUOTA_EXCEEDED, () -> request("carol", ENTRY, "x"));
        assertThat(request("alice", ENTRY, "x")).isEqualTo(201);
        assertThat(list("bob", 0).getMore()).isTrue();
        assertThat(list("bob", 3).getRequestsList())
                .extracting(ChangeRequest::getId)
                .containsExactly(2L, 1L);
    }
}
