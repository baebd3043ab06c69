package dev.store.server.configuration.release.plan;

import static dev.store.server.configuration.release.plan.PlanCalls.pruning;
import static dev.store.server.configuration.release.plan.PlanCalls.source;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigApplyResponse;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.seeds.Cases;
import dev.store.server.configuration.release.plan.PlanCalls.Planned;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code Config.Plan} and {@code Config.Apply}. Each test has its own namespace. */
@Tag("slow")
class PlanTest extends OneNode {
    private static final int MANY = Limits.CONFIG_STEP_CHANGES + 20;

    private String namespace() {
        return "n" + Integer.toHexString(name().hashCode());
    }

    private ConfigGrpc.ConfigBlockingStub config() {
        return ConfigGrpc.newBlockingStub(node().channel());
    }

    private ConfigPlanRequest.Builder request(Map<String, String> contents) {
        return pruning(namespace(), source(contents));
    }

    private Planned plan(Map<String, String> contents) {
        return PlanCalls.plan(config(), request(contents));
    }

    private Planned apply(Map<String, String> contents) {
        return PlanCalls.apply(config(), request(contents));
    }

    private String resolved(String entry) {
        return config().get(ConfigGetRequest.newBuilder()
                        .setNamespace(namespace())
                        .setKey(key(entry))
                        .setResolve(true)
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }

    private static String onlyMax(int max) {
        return "{\"properties\": {\"max\": {\"const\": " + max + "}}}";
    }

    private static Map<String, String> many(String content, Map<String, String> others) {
        Map<String, String> all = new HashMap<>(others);
        IntStream.range(0, MANY).forEach(i -> all.put("pay/e" + i, content));
        return all;
    }

    @Test
    void schemasEntriesAndDeletionsChangeAtOneRevision() {
        apply(Map.of("schema pay/", onlyMax(1), "pay/a", "max: 1", "pay/old", "max: 1"));

        Planned plan = plan(Map.of("schema pay/", onlyMax(2), "pay/a", "max: 2"));
        assertThat(plan.items()).extracting(ConfigPlanItem::getDiff).anyMatch(diff -> diff.contains("+max: 2"));
        assertThat(plan.steps()).hasSize(1);
        ConfigApplyResponse applied = config().apply(plan.steps().get(0));

        assertThat(applied.getOutcomesList())
                .extracting(ConfigOutcome::getVersion)
                .containsExactly(2L, 2L);
        assertThat(config().listSchemas(ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace())
                                .build())
                        .getSchemas(0)
                        .getRevision())
                .isEqualTo(applied.getHeader().getRevision());
        refused(ErrorCode.VERSION_CONFLICT, () -> config().apply(plan.steps().get(0)));
        assertThat(plan(Map.of("schema pay/", onlyMax(2), "pay/a", "max: 2")).items())
                .isEmpty();
    }

    @Test
    void invalidContentLeavesTheOldSchema() {
        apply(Map.of("schema pay/", onlyMax(1), "pay/a", "max: 1", "pay/b", "max: 1"));
        ConfigApplyRequest valid = plan(Map.of("schema pay/", onlyMax(2), "pay/a", "max: 2", "pay/b", "max: 2"))
                .steps()
                .get(0);

        assertThat(refused(
                        ErrorCode.SCHEMA_VIOLATED,
                        () -> config().apply(valid.toBuilder().removeDrafts(1).build())))
                .hasMessageContaining("pay/b");
        refused(ErrorCode.SCHEMA_VIOLATED, () -> plan(Map.of("schema pay/", onlyMax(2), "pay/a", "max: 3")));
        assertThat(plan(Map.of("schema pay/", onlyMax(1), "pay/a", "max: 1", "pay/b", "max: 1"))
                        .items())
                .isEmpty();
    }

    @Test
    void aPlanBreaksNoReferenceUnlessItIsForced() {
        String user = "t: \"${vault/db:token}\"";
        apply(Map.of("vault/db", "token: a", "pay/app", user));

        assertThat(refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("pay/app", user))))
                .hasMessageContaining("pay/app");
        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("vault/db", "other: a", "pay/app", user)));
        Planned forced =
                PlanCalls.plan(config(), request(Map.of("pay/app", user)).setForce(true));
        assertThat(forced.summary().getWarningsList()).anyMatch(warning -> warning.contains("pay/app"));
        refused(
                ErrorCode.PLACEHOLDER_UNRESOLVED,
                () -> config().apply(forced.steps().get(0).toBuilder()
                        .setForce(false)
                        .build()));
        assertThat(config().apply(forced.steps().get(0)).getWarningsList()).hasSize(1);
    }

    @Test
    void aStepIsRefusedIfAnEntryHasBegunToUseWhatItDeletes() {
        apply(Map.of("vault/db", "token: a", "pay/keep", "1"));
        Planned deletion = plan(Map.of("pay/keep", "1"));
        PlanCalls.apply(
                config(), request(Map.of("pay/app", "t: \"${vault/db:token}\"")).setPrune(false));

        refused(
                ErrorCode.PLACEHOLDER_UNRESOLVED,
                () -> config().apply(deletion.steps().get(0)));
    }

    @Test
    void onlyAnImportAndOtherToolsVariablesMayBeUnresolvedInANewEntry() {
        Map<String, String> dangling = Map.of("pay/app", "t: \"${vault/db:token}\"");

        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(dangling));
        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("pay/app", "t: \"${vault/password}\"")));
        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("main/a.yml", "spring.config.import: extra.yml")));
        assertThat(apply(Map.of("pay/script", "run: echo ${PATH/old}"))
                        .summary()
                        .getWarningsList())
                .hasSize(1);
        assertThat(PlanCalls.apply(config(), request(dangling).setAllowUnresolved(true))
                        .summary()
                        .getWarningsList())
                .hasSize(1);
    }

    @Test
    void entriesThatSatisfyOnlyTheNewSchemaChangeWhileItIsDetached() {
        apply(many("max: 1", Map.of("schema pay/", onlyMax(1))));

        Planned detached = apply(many("max: 2", Map.of("schema pay/", onlyMax(2))));
        Planned widened = apply(many("max: 3", Map.of("schema pay/", "{}")));

        assertThat(detached.items()).anyMatch(ConfigPlanItem::hasDetachStep);
        assertThat(widened.items()).noneMatch(ConfigPlanItem::hasDetachStep);
        assertThat(plan(many("max: 3", Map.of("schema pay/", "{}"))).items()).isEmpty();
    }

    @Test
    void aKeyThatTooManyEntriesUseIsNotRenamedInOnePlan() {
        apply(many("t: \"${vault/db:a}\"", Map.of("vault/db", "a: 1")));
        Map<String, String> renamed = many("t: \"${vault/db:b}\"", Map.of("vault/db", "b: 1"));

        assertThat(refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(renamed)))
                .hasMessageContaining("do not fit into one step");
        PlanCalls.apply(config(), request(renamed).setForce(true));
        assertThat(resolved("pay/e0")).isEqualTo("t: \"1\"");
    }

    /** Each round renames, re-keys and rewires shared entries in two layers. Some rounds are interrupted, and planned again. */
    @Test
    void everyStepOfALargePlanLeavesAllEntriesReadable() {
        Cases.run(4, random -> {
            Map<String, String> wanted = new HashMap<>();
            List<String> targets = new ArrayList<>();
            for (String group : List.of("z-base", "a-middle", "pay")) {
                List<String> defined = new ArrayList<>();
                for (int i = 0; i < (group.equals("pay") ? MANY : 30); i++) {
                    String name = group + "/e" + i + (group.equals("pay") ? "" : "-" + random.nextInt(2));
                    String key = "k" + (group.equals("z-base") || i % 10 == 0 ? random.nextInt(2) : 0);
                    String value = targets.isEmpty()
                            ? ""
                            : "${" + targets.get((i + (i % 29 == 0 ? random.nextInt(2) : 0)) % 30) + "}";
                    wanted.put(name, key + ": \"" + random.nextInt() + value + "\"");
                    defined.add(name + ":" + key);
                }
                targets = defined;
            }
            List<ConfigApplyRequest> steps = plan(wanted).steps();
            assertThat(steps.size()).isGreaterThan(1);
            do {
                config().apply(steps.get(0));
                ConfigListRequest all =
                        ConfigListRequest.newBuilder().setNamespace(namespace()).build();
                config().list(all)
                        .getEntriesList()
                        .forEach(entry -> assertThat(resolved(PlanSource.name(entry.getKey())))
                                .doesNotContain("${"));
                steps = random.nextBoolean() ? plan(wanted).steps() : steps.subList(1, steps.size());
            } while (!steps.isEmpty());
            assertThat(plan(wanted).summary().getUnchanged()).isEqualTo(wanted.size());
        });
    }

    @Test
    void aSourceArrivesInPartsAndThePlanReturnsInPages() {
        String line = "x".repeat(400_000);
        for (String name : List.of("pay/a", "pay/b", "pay/c")) {
            PlanCalls.apply(config(), request(Map.of(name, line)).setPrune(false));
        }
        ConfigPlanRequest.Builder request =
                request(Map.of("pay/c", line + "c")).setParts(2).setPart(1);

        ConfigPlanResponse missing = config().plan(request.build());
        Planned plan = PlanCalls.plan(
                config(),
                request.setPart(missing.getMissingPart())
                        .setMode(ConfigPlanRequest.Mode.MODE_COMPARE)
                        .setParts(1)
                        .setSource(source(Map.of("pay/a", line + "a", "pay/b", line + "b", "pay/c", line + "c"))));
        ConfigPlanRequest first = request.clearMode()
                .setParts(2)
                .setOffset(0)
                .setSource(source(Map.of("pay/a", line)))
                .build();
        ConfigPlanResponse merged;
        do {
            merged = config().plan(first);
        } while (merged.getPending());

        assertThat(missing.hasMissingPart()).isTrue();
        assertThat(plan.items()).hasSize(3).allMatch(item -> item.getDiff().length() > 800_000);
        assertThat(plan.summary().getItemsCount()).isLessThan(3);
        assertThat(merged.getUnchanged()).isEqualTo(1);
        assertThat(merged.getItemsList())
                .extracting(ConfigPlanItem::getAction)
                .containsExactly(ConfigPlanItem.Action.ACTION_DELETE, ConfigPlanItem.Action.ACTION_UPDATE);
    }

    @Test
    void badRequestsAreRefused() {
        ConfigSource.Builder twice = source(Map.of("pay/a", "1"))
                .mergeFrom(source(Map.of("pay/a", "2")).build());

        refused(ErrorCode.INVALID_ARGUMENT, () -> PlanCalls.plan(config(), pruning(namespace(), twice)));
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> config().plan(request(Map.of()).clearUploadId().build()));
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> config().plan(request(Map.of()).setPart(1).build()));
        refused(ErrorCode.INVALID_ARGUMENT, () -> plan(Map.of("pay/.a", "1")));
        refused(ErrorCode.SCHEMA_MALFORMED, () -> plan(Map.of("schema pay/", "")));
        refused(ErrorCode.SCHEMA_MALFORMED, () -> plan(Map.of("schema pay/", "{")));
        refused(ErrorCode.INVALID_ARGUMENT, () -> config().apply(ConfigApplyRequest.getDefaultInstance()));
        refused(
                ErrorCode.TOO_LARGE,
                () -> config().apply(ConfigApplyRequest.newBuilder()
                        .addAllDrafts(source(many("1", Map.of())).getDraftsList())
                        .build()));
    }

    @Test
    void aPlanKeepsWhatSpringImportsLoadable() {
        Map<String, String> kept = Map.of(
                "spring/parts", "s: {config: {import: 'store:o/x.yml'}}",
                "spring/shop.yml", "spring: ${spring/parts:s}",
                "spring/web.yml", "spring.config.import: store:team/");
        apply(with(kept, Map.of("o/x.yml", "a: 1", "team/web.yml", "a: 1")));

        for (Map<String, String> others : List.of(
                Map.of("team/web.yml", "a: 1"),
                Map.of("o/x.yml", "a: 1"),
                Map.of("o/x.yml", "spring.profiles: a", "team/web.yml", "a: 1"))) {
            refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(with(kept, others)));
        }
        assertThat(apply(with(kept, Map.of("o/x.yml", "a: 2", "team/other.yml", "a: 1")))
                        .summary()
                        .getWarningsList())
                .isEmpty();
    }

    @Test
    void theMergeKeyOfYamlIsInsertedAsAString() {
        apply(Map.of("v/s", "k: '<<'", "spring/a.yml", "k: ${v/s:k}"));

        assertThat(resolved("spring/a.yml")).isEqualTo("k: \"<<\"");
    }

    private static Map<String, String> with(Map<String, String> some, Map<String, String> others) {
        Map<String, String> all = new HashMap<>(some);
        all.putAll(others);
        return all;
    }

    @Test
    void aPlanThatAddsNothingPassesAFullQuotaAndOneThatCannotFitIsRefusedAtOnce() {
        String content = "x".repeat(1_000);
        apply(many(content, Map.of()));
        limitKeys(2L * MANY);
        Map<String, String> moved = new HashMap<>();
        IntStream.range(0, MANY).forEach(i -> moved.put("web/e" + i, content));

        assertThat(apply(moved).steps()).hasSizeGreaterThan(1);
        moved.remove("web/e0");
        moved.put("pay/single", content);
        assertThat(apply(moved).steps()).hasSize(1);

        // The names of the group pay return with their histories, which count from the next step on.
        limitKeys(4L * MANY);
        refused(ErrorCode.QUOTA_EXCEEDED, () -> plan(many(content, moved)));

        IntStream.range(0, MANY).forEach(i -> moved.put("new/e" + i, content));
        limitKeys(4L * MANY - 1);
        refused(ErrorCode.QUOTA_EXCEEDED, () -> plan(moved));
        refused(
                ErrorCode.QUOTA_EXCEEDED,
                () -> PlanCalls.plan(config(), request(moved).setMode(ConfigPlanRequest.Mode.MODE_DRY_RUN)));
        limitKeys(4L * MANY);
        apply(moved);
    }

    private void limitKeys(long keys) {
        QuotasGrpc.QuotasBlockingStub quotas = QuotasGrpc.newBlockingStub(node().channel());
        var _ = quotas.setQuota(SetQuotaRequest.newBuilder()
                .setNamespace(namespace())
                .setQuota(Quota.newBuilder().setKeys(keys))
                .build());
        // A member lets every write pass until it has counted the usage.
        ConfigPlanRequest.Builder probe = request(Map.of());
        IntStream.range(0, 3 * MANY)
                .forEach(i ->
                        probe.getSourceBuilder().addDrafts(typed("probe/e" + i, ConfigType.CONFIG_TYPE_YAML, "1")));
        TestCluster.await("the quota", () -> catchThrowable(() -> PlanCalls.plan(config(), probe)) != null);
    }

    @Test
    void anEntryAndTheValueThatItUsesShareAStepOfALargePlan() {
        apply(Map.of("a/app", "p: ${z/db:p}\nuser: old", "z/db", "p: old"));

        Planned plan = plan(many("1", Map.of("a/app", "p: ${z/db:p}\nuser: new", "z/db", "p: new")));

        assertThat(plan.steps()).hasSize(2);
        assertThat(plan.steps().get(0).getDraftsList())
                .extracting(draft -> draft.getKey().getGroup())
                .contains("a", "z");
    }

    @Test
    void aPlanKeepsEveryEntryThatAPlaceholderOfAnImportCanName() {
        Map<String, String> kept = Map.of(
                "spring/shop.yml", "spring.config.import: 'store:o/${region:eu}.yml'",
                "spring/web.yml", "spring.config.import: '${location:store:p/a.yml}'");
        Map<String, String> all = with(kept, Map.of("o/eu.yml", "a: 1", "o/us.yml", "a: 1", "p/a.yml", "a: 1"));
        assertThat(apply(with(all, Map.of("o/notes.txt", "1", "p/b.yml", "a: 1")))
                        .summary()
                        .getWarningsList())
                .isEmpty();

        for (String needed : List.of("o/eu.yml", "o/us.yml", "p/a.yml")) {
            Map<String, String> rest = new HashMap<>(all);
            rest.remove(needed);
            assertThat(refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(rest)))
                    .hasMessageContaining(needed);
        }
        assertThat(apply(all).summary().getWarningsList()).isEmpty();
    }

    @Test
    void aPlanKeepsTheEntriesLoadableThatSpringFindsByApplicationOrProfile() {
        Map<String, String> good = Map.of(
                "spring/shop.yml", "spring.config.import: 'store:o/,extra.yml'",
                "spring/extra.yml", "a: 1",
                "o/shop.yml", "a: 1");
        apply(good);

        for (String entry : List.of("o/shop.yml", "o/application.yml", "spring/extra-prod.yml", "spring/shop.yml")) {
            assertThat(refused(
                            ErrorCode.PLACEHOLDER_UNRESOLVED,
                            () -> plan(with(good, Map.of(entry, "spring.profiles: x")))))
                    .hasMessageContaining(entry + " cannot be loaded by Spring");
        }
        assertThat(plan(with(good, Map.of("spring/new.yml", "spring.profiles: x", "p/a.yml", "spring.profiles: x")))
                        .summary()
                        .getWarningsList())
                .singleElement()
                .asString()
                .startsWith("spring/new.yml cannot be loaded");
    }

    @Test
    void anUpperCaseGroupExcusesNeitherAWorkingEntryNorAGroupOfNacos() {
        apply(Map.of("o/a", "x: 1"));

        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("o/a", "x: ${DB/password}")));
        refused(ErrorCode.PLACEHOLDER_UNRESOLVED, () -> plan(Map.of("o/new", "x: ${DEFAULT_GROUP/password}")));
    }
}
