package dev.store.server.configuration.release.review;

import static dev.store.server.configuration.release.plan.PlanCalls.pruning;
import static dev.store.server.configuration.release.plan.PlanCalls.source;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanStep;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDiff;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.server.configuration.release.plan.PlanCalls;
import dev.store.server.configuration.release.plan.PlanCalls.Planned;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.OneReviewNode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests plans under approval rules, and with narrow permissions. */
class PlanApprovalTest extends OneReviewNode {
    private static final Map<String, String> BEFORE =
            Map.of("shared/db", "url: a", "pay/app", "db: \"${shared/db:url}\"");
    private static final Map<String, String> RENAMED = Map.of(
            "shared/main", "url: a", "pay/app", "db: \"${shared/main:url}\"", "schema pay/app", "{}", "web/a", "1");

    private Planned plan(String token, Map<String, String> contents) {
        return PlanCalls.plan(config(token), pruning(namespace, source(contents)));
    }

    private ReviewSubmitResponse replace(ConfigApplyRequest step) {
        return review("alice")
                .submit(submission(ReviewChange.newBuilder().setApply(step)).toBuilder()
                        .setReplace(true)
                        .build());
    }

    @Test
    void theWritesThatDependOnAReviewedChangeAreInItsRequest() {
        PlanCalls.apply(config("alice"), pruning(namespace, source(BEFORE)));
        require("pay");

        Planned plan = plan("alice", RENAMED);
        assertThat(plan.summary().getStepsList())
                .extracting(ConfigPlanStep::getNeedsApproval)
                .containsExactly(false, true);
        assertThat(config("alice").apply(plan.steps().get(0)).getOutcomesList()).hasSize(1);
        refused(
                ErrorCode.APPROVAL_REQUIRED,
                () -> config("alice").apply(plan.steps().get(1)));
        long id = replace(plan.steps().get(1)).getRequest().getId();
        assertThat(newest("shared/db").getVersion()).isEqualTo(1);
        assertThat(show("bob", id).getDiffsList())
                .flatExtracting(ReviewDiff::getDetailsList)
                .contains("Creates the entry.", "Deletes the entry.", "Attaches a schema.");

        assertThat(review("bob").approve(decision(id)).getOutcomesList()).hasSize(3);
        assertThat(newest("pay/app").getReview().getApprover()).isEqualTo("token:bob");
        assertThat(plan("alice", RENAMED).items()).isEmpty();
    }

    @Test
    void anApprovalChecksTheReferencesAgain() {
        PlanCalls.apply(config("alice"), pruning(namespace, source(Map.of("shared/db", "url: a"))));
        require("pay");
        ConfigPlanRequest.Builder request = pruning(namespace, source(Map.of("pay/app", "db: \"${shared/db:url}\"")))
                .setPrune(false);
        long id = replace(PlanCalls.plan(config("alice"), request).steps().get(0))
                .getRequest()
                .getId();
        config("alice")
                .delete(ConfigDeleteRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDeletions(ConfigDeletion.newBuilder().setKey(ConfigMessages.key("shared/db")))
                        .build());

        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> review("bob").approve(decision(id)));
    }

    @Test
    void anApprovalChecksTheReferencesThatNeitherPrincipalMayRead() {
        access.token("erin", "elsewhere");
        PlanCalls.apply(
                config("alice"),
                pruning(namespace, source(Map.of("vault/db", "a: 1", "other/app", "x: ${vault/db:a}"))));
        Function<String, Planned> plan = content -> PlanCalls.plan(
                config("dave"),
                pruning(namespace, source(Map.of("other/app", content)))
                        .setPrune(false)
                        .addAllow("unchecked"));
        Planned missing = plan.apply("x: ${vault/db:b}");

        assertThat(plan.apply("y: ${vault/db:a}").summary().getWarningsList()).isEmpty();
        assertThat(missing.summary().getWarningsList())
                .singleElement()
                .asString()
                .contains("other/app", "was not checked");
        long step = submit(
                "dave",
                ReviewChange.newBuilder()
                        .setApply(missing.steps().get(0).toBuilder().addAllow("unchecked")));
        assertThat(refused(
                        ErrorCode.PLACEHOLDER_UNRESOLVED, () -> review("erin").approve(decision(step))))
                .hasMessageContaining("other/app")
                .hasMessageNotContaining("vault");
        long single = submit(
                "dave",
                ReviewChange.newBuilder()
                        .setPublish(publication("other/app", "${vault/db:b}").addAllow("unchecked")));
        assertThat(refused(
                        ErrorCode.PLACEHOLDER_UNRESOLVED, () -> review("erin").approve(decision(single))))
                .hasMessageContaining("other/app cannot be resolved")
                .hasMessageNotContaining("vault");
    }

    @Test
    void aRepeatedPlanKeepsItsRequestAndANewerOneReplacesIt() {
        require("pay");
        long manual = request("alice", "pay/a", "by hand");
        ConfigApplyRequest step = plan("alice", Map.of("pay/a", "1")).steps().get(0);
        long first = replace(step).getRequest().getId();

        assertThat(replace(step.toBuilder().setComment("later").build())
                        .getRequest()
                        .getId())
                .isEqualTo(first);
        ReviewSubmitResponse newer =
                replace(plan("alice", Map.of("pay/a", "2")).steps().get(0));
        assertThat(newer.getWithdrawnList()).containsExactly(first);
        assertThat(list("bob", 0).getRequestsList())
                .extracting(ChangeRequest::getId)
                .containsExactly(newer.getRequest().getId(), manual);
    }

    @Test
    void aStepHasTheKindOfTheSingleWriteThatMakesTheSameChange() {
        PlanCalls.apply(config("alice"), pruning(namespace, source(Map.of("pay/a", "1", "pay/b", "1"))));
        require("pay");

        Map.of(
                        "publish", Map.of("pay/a", "2", "pay/b", "2"),
                        "delete", Map.of("pay/a", "1"),
                        "set_schema", Map.of("pay/a", "1", "pay/b", "1", "schema pay/c", "{}"),
                        "apply", Map.of("pay/a", "2"))
                .forEach((kind, contents) -> assertThat(
                                replace(plan("alice", contents).steps().get(0))
                                        .getRequest()
                                        .getKind())
                        .isEqualTo(kind));
    }

    @Test
    void aRequestIsStaleOnceItsSchemaHasChanged() {
        ConfigApplyRequest step = plan("alice", Map.of("pay/a", "a: 1", "schema pay/a", "{}"))
                .steps()
                .get(0);
        long id = replace(step).getRequest().getId();
        config("alice").apply(step.toBuilder().clearDrafts().build());

        assertThat(show("bob", id).getRequest().getState()).isEqualTo(ChangeRequest.State.STATE_STALE);
    }

    @Test
    void stepsThatNeedAnEarlierRequestWait() {
        require("pay");
        Map<String, String> wanted = new HashMap<>(Map.of("pay/db", "url: a"));
        IntStream.range(0, Limits.CONFIG_STEP_CHANGES).forEach(i -> wanted.put("pay/e" + i, "db: \"${pay/db:url}\""));

        Planned first = plan("alice", wanted);
        assertThat(first.summary().getStepsList())
                .extracting(ConfigPlanStep::getWaits)
                .containsExactly(false, true);
        review("bob")
                .approve(decision(replace(first.steps().get(0)).getRequest().getId()));
        assertThat(plan("alice", wanted).summary().getStepsList())
                .extracting(ConfigPlanStep::getWaits)
                .containsExactly(false);
    }

    @Test
    void aRoleWithAPartOfAGroupPlansTheEntriesThatItSelects() {
        access.role("part", grant("pay/app", AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE))
                .token("erin", "part");
        Map<String, String> before = Map.of("pay/app", "1", "pay/app2", "1", "pay/db", "1", "schema pay/app", "{}");
        PlanCalls.apply(config("alice"), pruning(namespace, source(before)));
        ConfigPlanRequest.Builder request = pruning(namespace, source(Map.of("pay/app", "2")));
        request.getSourceBuilder().addSelectedEntries(key("pay/app")).addSelectedEntries(key("pay/app2"));

        ConfigApplyRequest step =
                PlanCalls.plan(config("erin"), request).steps().get(0);

        assertThat(step.getDraftsList()).hasSize(1);
        assertThat(step.getDeletionsList()).extracting(ConfigDeletion::getKey).containsExactly(key("pay/app2"));
        assertThat(step.getSchemasList()).isEmpty();
        request.setMode(ConfigPlanRequest.Mode.MODE_COMPARE);
        ConfigPlanRequest.Builder other = request.clone();
        other.getSourceBuilder().addSelectedEntries(key("pay/db"));
        refused(ErrorCode.PERMISSION_DENIED, () -> PlanCalls.plan(config("erin"), other));
        request.getSourceBuilder().addSelectedGroups("pay");
        refused(ErrorCode.PERMISSION_DENIED, () -> PlanCalls.plan(config("erin"), request));
    }

    @Test
    void aPlanNeedsThePermissionsOfItsReadsAndWrites() {
        Map<String, String> schema = Map.of("schema other/", "{}");
        ConfigPlanRequest.Builder own = pruning(namespace, source(schema)).setPrune(false);

        refused(ErrorCode.PERMISSION_DENIED, () -> plan("dave", Map.of("other/a", "1")));
        refused(ErrorCode.PERMISSION_DENIED, () -> PlanCalls.plan(config("dave"), own));
        Planned dry = PlanCalls.plan(config("dave"), own.setMode(ConfigPlanRequest.Mode.MODE_DRY_RUN));
        assertThat(dry.summary().getWarnings(0)).startsWith("the plan was not validated");
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> config("dave").apply(dry.steps().get(0)));
        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> submit(
                        "dave", ReviewChange.newBuilder().setApply(dry.steps().get(0))));
        long id = submit("alice", ReviewChange.newBuilder().setApply(dry.steps().get(0)));
        refused(ErrorCode.PERMISSION_DENIED, () -> review("dave").approve(decision(id)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay", "vault", "names"})
    void changesThatReachOneReaderAreReviewedTogetherEvenIfEachWouldWorkAlone(String ruled) {
        Function<String, Map<String, String>> commit = value -> Map.of(
                "vault/db", "password: " + value,
                "names/db", "user: " + value,
                "team/shop.yml", "a: " + value,
                "pay/app", "p: ${vault/db:password}\nhost: " + value,
                "spring/shop.yml",
                        "{spring.config.import: 'store:team/', u: '${names/db:user}', p: '${vault/db:password}'}",
                "web/a", "unrelated: " + value);
        PlanCalls.apply(config("alice"), pruning(namespace, source(commit.apply("old"))));
        require(ruled);

        Planned plan = plan("alice", commit.apply("new"));

        assertThat(plan.summary().getStepsList())
                .extracting(ConfigPlanStep::getNeedsApproval)
                .containsExactly(false, true);
        assertThat(plan.steps().get(0).getDraftsList())
                .extracting(draft -> draft.getKey().getGroup())
                .containsExactly("web");
    }
}
