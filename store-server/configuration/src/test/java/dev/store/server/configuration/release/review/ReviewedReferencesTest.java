package dev.store.server.configuration.release.review;

import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewListRulesRequest;
import dev.store.api.v1.ReviewRule;
import dev.store.server.testing.ReferringNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that labels, imports and placeholders do not lead around an approval rule. */
class ReviewedReferencesTest extends ReferringNode {
    private void assertCovered(String... entries) {
        for (String entry : entries) {
            assertThat(references("carol", entry).getNeedsApproval()).as(entry).isTrue();
            refused(ErrorCode.APPROVAL_REQUIRED, () -> publish("carol", yaml(entry, "limit: 999")));
        }
    }

    private void assertFree(String... entries) {
        for (String entry : entries) {
            assertThat(references("carol", entry).getNeedsApproval()).as(entry).isFalse();
            publish("carol", yaml(entry, "limit: 999"));
        }
    }

    @Test
    void theRuleOfSpringCoversTheLabelsThatCanReplaceIt() {
        publish("carol", yaml("spring/shop.yml", "limit: 100"));
        require("spring");

        assertCovered("main/shop.yml", "master/shop.yml", "main/notes.yaml");
        assertFree("dev/shop.yml");
    }

    @Test
    void theRuleOfALabelCoversSpringWhileTheLabelFallsBackToIt() {
        require("main");
        assertCovered("spring/shop.yml");

        review("bob")
                .approve(decision(submit(
                        "alice", ReviewChange.newBuilder().setPublish(drafts(yaml("main/shop.yml", "limit: 1"))))));

        assertFree("spring/shop.yml");
    }

    @Test
    void everyRuleCoversWhatItsGroupImports() {
        publish(
                "carol",
                yaml("spring/shop.yml", """
                        spring:
                          config:
                            import: [store:shared/a.yml, "optional:store:later/b.yml", "store:team/", "store:by/${region}.yml"]
                        host: ${hosts/db:host}
                        """),
                yaml("shared/a.yml", "spring.config.import: optional:extra.yml"));
        require("spring");

        assertCovered(
                "shared/a.yml",
                "later/b.yml",
                "team/any.yml",
                "by/eu.yml",
                "shared/extra.yml",
                "shared/extra-prod.yml",
                "hosts/db");
        refused(ErrorCode.APPROVAL_REQUIRED, () -> config("carol").delete(deletion("shared/a.yml")));
        assertFree("shared/other.yml");
    }

    @Test
    void aRuleCoversTargetsTransitivelyAndWhileTheyAreMissing() {
        publish(
                "root",
                yaml("pay/app", "a: ${shared/a:x}\nb: ${later/b:x}\nc: $${escaped/c}"),
                yaml("pay/secret", "a: ${vault/inner:x}").setSecret(true),
                yaml("shared/a", "x: ${deep/d:x}"));
        assertThat(require("pay").getWarningsList()).isEmpty();

        assertThat(own(report("root").getUnreviewedList())).isEmpty();
        assertCovered("shared/a", "later/b", "deep/d", "vault/inner");
        assertFree("shared/other", "escaped/c");
    }

    @Test
    void theCoverageFollowsApprovedChanges() {
        publish(
                "carol",
                yaml("pay/app", "a: ${shared/old:limit}"),
                yaml("shared/old", "limit: 1"),
                yaml("shared/new", "limit: 1"));
        require("pay");
        long id = submit(
                "alice", ReviewChange.newBuilder().setPublish(drafts(yaml("pay/app", "a: ${shared/new:limit}"))));
        assertThat(show("bob", id).getWarningsList()).singleElement().asString().contains("starts to use shared/new");

        review("bob").approve(decision(id));

        assertCovered("shared/new");
        assertFree("shared/old");
        review("bob")
                .approve(decision(
                        submit("alice", ReviewChange.newBuilder().setPublish(drafts(yaml("shared/new", "limit: 2"))))));
        assertThat(newest("shared/new").getVersion()).isEqualTo(2);
    }

    @Test
    void anImportFromAComputedGroupCoversTheNamespace() {
        publish("carol", yaml("spring/shop.yml", "spring.config.import: \"store:${team}/a.yml\""));
        require("spring");
        assertCovered("any/a.yml");
        assertThat(own(report("root").getUnreviewedList())).isEmpty();
    }

    @Test
    void aRuleCoversTheImportsThatPlaceholdersBringIn() {
        publish(
                "carol",
                yaml("spring/parts", "{s: {config: {import: 'optional:store:o/a.yml'}}, key: import}"),
                yaml("spring/config", "import: optional:store:o/b.yml"),
                text("parts/whole", "spring.config.import: optional:store:o/c.yml"),
                yaml("spring/a.yml", "spring: ${spring/parts:s}"),
                yaml("spring/b.yml", "spring.config: ${spring/config}"),
                yaml("spring/c.yml", "${parts/whole}"),
                yaml("spring/d.yml", "spring.config.${spring/parts:key}: optional:store:o/d.yml"));
        require("spring");
        assertCovered("o/a.yml", "o/b.yml", "o/c.yml", "o/d.yml");

        review("bob")
                .approve(decision(request("alice", "parts/whole", "spring.config.import: optional:store:o/e.yml")));
        assertCovered("o/e.yml");
        assertFree("o/c.yml");
    }

    @Test
    void theManagerOfOneGroupCannotBlockTheWritesOfAnother() {
        access.role("team", grant("pay/", AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_MANAGE))
                .token("erin", "team");
        publish("carol", yaml("pay/app", "spring.config.import: optional:store:web/app"));

        refused(
                ErrorCode.PERMISSION_DENIED,
                () -> review("erin")
                        .setRule(rule("pay").toBuilder().setWithReferences(true).build()));
        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> review("erin").setRule(rule("pay"))))
                .hasMessageContaining("pay/app imports from group web");
        assertThat(review("erin")
                        .setRule(rule("pay").toBuilder()
                                .addAllow("unreviewed-references")
                                .build())
                        .getWarningsList())
                .singleElement()
                .asString()
                .contains("pay/app imports from group web");
        assertThat(references("carol", "web/app").getNeedsApproval()).isFalse();

        require("pay");
        review("erin").setRule(rule("pay"));
        assertCovered("web/app");
    }

    @Test
    void aRuleThatCannotFollowReferencesRefusesARequestThatAddsOne() {
        access.role("manager", grant("pay/", AccessAction.ACCESS_ACTION_MANAGE)).token("frank", "manager");
        publish("carol", yaml("shared/bank", "account: ours"));
        review("frank").setRule(rule("pay"));

        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> request("alice", ENTRY, "${shared/bank:account}")))
                .hasMessageEndingWith("--allow unreviewed-references");
        require("shared");
        assertThat(request("alice", ENTRY, "${shared/bank:account}")).isPositive();
    }

    @Test
    void settingARuleAgainDoesNotNarrowIt() {
        access.role("manager", grant("pay/", AccessAction.ACCESS_ACTION_MANAGE)).token("frank", "manager");
        require("pay");

        assertThat(review("frank").setRule(rule("pay")).getWithReferences()).isTrue();

        List<ReviewRule> rules = review("alice")
                .listRules(ReviewListRulesRequest.newBuilder()
                        .setNamespace(namespace)
                        .build())
                .getRulesList();
        assertThat(rules).singleElement().matches(ReviewRule::getWithReferences);
    }

    @Test
    void aRuleCoversAnImportHoweverItIsSpelled() {
        publish(
                "carol",
                typed(
                        "spring/a.properties",
                        ConfigType.CONFIG_TYPE_PROPERTIES,
                        "sp\\\n ring.config.im\\\n  port=optional:store:o/a.yml"),
                yaml("spring/b.yml", "spring.config.import: '$${a/b:optional:store:o/b.yml}'"),
                yaml("spring/c.yml", "spring.config.im port: optional:store:o/c.yml"),
                yaml("spring/d.yml", "{rest: 'ional:store:o/d.yml', spring.config.import: 'opt${rest}'}"),
                yaml("spring/e.yml", "{x: 'a,optional:store:o/e.yml', spring.config.import: 'optional:file:${x}'}"));
        require("spring");

        assertCovered("o/a.yml", "o/b.yml", "o/c.yml", "o/d.yml", "o/e.yml");
        // An import that a placeholder can complete covers every entry, so check that the spelled targets are known
        // too.
        for (String name : List.of("a", "b", "c", "d", "e")) {
            assertThat(references("root", "spring/" + name + (name.equals("a") ? ".properties" : ".yml"))
                            .getUsesList())
                    .anyMatch(use -> use.getGroup().equals("o") && use.getName().equals(name + ".yml"));
        }
    }

    @Test
    void theApproverIsToldOfACanaryAndOfALaterChangeOfANewTarget() {
        publish(
                "carol",
                yaml("v/a", "a: ${v/deep:a}"),
                yaml("v/deep", "a: 1"),
                yaml("v/b", "b: 1"),
                yaml("v/c", "c: 1"));
        require("pay");
        config("carol")
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(namespace)
                        .setDraft(yaml("v/deep", "a: 999"))
                        .setRule(HALF)
                        .build());
        long id = submit(
                "alice",
                ReviewChange.newBuilder().setPublish(drafts(yaml("pay/app", "x: ${v/a:a} ${v/b:b} ${v/c:c}"))));
        long strict = submit(
                "alice",
                ReviewChange.newBuilder()
                        .setPublish(drafts(yaml("pay/other", "x: ${v/b:b}")).toBuilder()
                                .clearAllow()));
        publish("carol", yaml("v/b", "b: 999"));
        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> review("bob").approve(decision(strict))))
                .hasMessageContaining("was changed after the submission");
        List<String> expected = List.of(
                "pay/app starts to use v/b, which was changed after the submission without approval",
                "pay/app starts to use v/deep, which has a canary release that was started without approval");

        assertThat(show("bob", id).getWarningsList()).containsAll(expected);
        assertThat(review("bob").approve(decision(id)).getWarningsList()).isEqualTo(expected);
    }
}
