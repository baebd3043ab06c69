package dev.store.server.configuration.release.review;

import static dev.store.server.testing.ConfigMessages.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Harm;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigProblem;
import dev.store.api.v1.ConfigReference;
import dev.store.api.v1.ConfigReferencesResponse;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ConfigUser;
import dev.store.api.v1.ConfigValidateRequest;
import dev.store.api.v1.ReferenceReport;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewSubmitResponse;
import dev.store.server.testing.ReferringNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that writes, change requests and the diagnostics name broken references, and only what the caller may know. */
class BrokenReferencesTest extends ReferringNode {
    private static final String DB = "vault/db";
    private static final String USES_TOKEN = "t: \"${vault/db:token}\"";

    private static List<String> subjects(List<String> warnings) {
        return warnings.stream()
                .map(warning -> warning.replaceFirst(" cannot be resolved.*", ""))
                .toList();
    }

    private List<String> startCanary(ConfigDraft.Builder draft) {
        return config("root")
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(namespace)
                        .addAllAllow(Harm.ids())
                        .setDraft(draft)
                        .setRule(HALF)
                        .build())
                .getWarningsList();
    }

    @Test
    void aPublicationARollbackAndADeletionNameTheirDirectAndIndirectUsers() {
        publish("root", yaml(DB, "password: a").setSecret(true));
        assertThat(publish(
                        "root",
                        yaml(DB, "{password: a, token: b}"),
                        yaml("pay/app", USES_TOKEN),
                        yaml("web/app", "t: \"${pay/app:t}\""),
                        yaml("web/other", "p: \"${vault/db:password}\"")))
                .isEmpty();
        ConfigRollbackRequest.Builder rollback = ConfigRollbackRequest.newBuilder()
                .setNamespace(namespace)
                .addAllAllow(Harm.ids())
                .setKey(key(DB));

        assertThat(subjects(config("carol")
                        .publish(drafts(yaml(DB, "password: c")).toBuilder()
                                .setDryRun(true)
                                .build())
                        .getWarningsList()))
                .containsExactly("pay/app", "web/app");
        assertThat(subjects(config("carol")
                        .rollback(rollback.setToVersion(1).build())
                        .getWarningsList()))
                .containsExactly("pay/app", "web/app");
        assertThat(config("carol").rollback(rollback.setToVersion(2).build()).getWarningsList())
                .isEmpty();
        assertThat(subjects(publish("carol", yaml(DB, "token: b")))).containsExactly("web/other");
        assertThat(subjects(config("carol").delete(deletion(DB)).getWarningsList()))
                .containsExactly("pay/app", "web/app");
    }

    @Test
    void aDraftIsToldOfEachNewBrokenReferenceOnce() {
        publish("root", yaml(DB, "password: a").setSecret(true));

        assertThat(publish("carol", yaml("pay/app", USES_TOKEN)))
                .singleElement()
                .asString()
                .contains("pay/app", "${vault/db:token}");
        assertThat(publish("carol", yaml("pay/app", USES_TOKEN + "\nx: 1"))).isEmpty();
        assertThat(publish("carol", yaml("pay/app", USES_TOKEN + "\nx: \"${vault/db:user}\"")))
                .singleElement()
                .asString()
                .contains("${vault/db:user}");
    }

    @Test
    void canaryVersionsCountAtBothEnds() {
        publish(
                "root",
                yaml(DB, "{user: a, token: b}"),
                yaml("pay/app", "t: 1"),
                yaml("web/app", "u: ${vault/db:user}"));
        assertThat(startCanary(yaml("pay/app", USES_TOKEN))).isEmpty();

        assertThat(subjects(startCanary(yaml(DB, "x: 1")))).containsExactly("the canary version of pay/app", "web/app");
        assertThat(publish("root", yaml("web/new", USES_TOKEN))).hasSize(1);
        assertThat(subjects(config("root")
                        .promoteGray(ConfigEndGrayRequest.newBuilder()
                                .setNamespace(namespace)
                                .addAllAllow(Harm.ids())
                                .setKey(key(DB))
                                .build())
                        .getWarningsList()))
                .containsExactly("the canary version of pay/app", "web/app", "web/new");
    }

    @Test
    void aRequiredSpringImportBreaksWithItsTargetAndAnOptionalOneDoesNot() {
        publish(
                "root",
                yaml(DB, "token: b"),
                yaml("shared/a.yml", USES_TOKEN),
                yaml("spring/extra.yml", "b: 1"),
                yaml("spring/shop.yml", "spring.config.import: store:shared/a.yml, optional:extra.yml"));

        assertThat(config("root").delete(deletion("spring/extra.yml")).getWarningsList())
                .isEmpty();
        assertThat(subjects(publish("root", yaml(DB, "x: 1")))).containsExactly("shared/a.yml", "spring/shop.yml");
        publish("root", yaml("shared/a.yml", "a: 1"));
        assertThat(config("root").delete(deletion("shared/a.yml")).getWarningsList())
                .singleElement()
                .asString()
                .contains("spring/shop.yml", "spring.config.import: shared/a.yml");
    }

    @Test
    void anImportBreaksWithTheTargetThatItsPlaceholderNames() {
        publish(
                "root",
                yaml("regions/eu.yml", "a: 1"),
                yaml("regions/us.yml", "a: 1"),
                yaml("shared/names", "file: store:regions/eu.yml"),
                yaml("spring/own.yml", "region: eu\nspring.config.import: \"store:regions/${region}.yml\""),
                yaml("spring/named.yml", "spring.config.import: \"${shared/names:file}\""));

        assertThat(config("root").delete(deletion("regions/us.yml")).getWarningsList())
                .isEmpty();
        assertThat(subjects(config("root").delete(deletion("regions/eu.yml")).getWarningsList()))
                .containsExactly("spring/named.yml", "spring/own.yml");
    }

    @Test
    void anImportFromAPlaceholderIsTrackedButNotShownWithoutReveal() {
        publish(
                "root",
                yaml("o/x.yml", "a: 1"),
                text("parts/whole", "spring.config.import: store:o/x.yml").setSecret(true),
                yaml("spring/shop.yml", "${parts/whole}"));

        assertThat(references("root", "o/x.yml").getUsedByList())
                .extracting(ConfigUser::getKey)
                .containsExactly(key("spring/shop.yml"));
        assertThat(references("root", "spring/shop.yml").getUsesList())
                .extracting(ConfigReference::getGroup)
                .containsExactly("parts", "o");
        assertThat(references("carol", "spring/shop.yml").getUsesList())
                .extracting(ConfigReference::getGroup)
                .containsExactly("parts");
        assertThat(subjects(config("root").delete(deletion("o/x.yml")).getWarningsList()))
                .containsExactly("spring/shop.yml");
        assertThat(subjects(own(report("root").getBrokenList()))).containsExactly("spring/shop.yml");
    }

    @Test
    void theFirstEntryOfALabelsGroupIsToldWhatItHides() {
        publish("root", yaml("spring/shop.yml", "limit: 100"));

        assertThat(publish("root", yaml("master/shop.yml", "limit: 100"))).isEmpty();
        assertThat(publish("root", yaml("main/notes.yaml", "a: 1")))
                .singleElement()
                .asString()
                .contains("label main no longer get spring/shop.yml");
    }

    @Test
    void aRotationWithoutRevealIsToldThatItsOwnValueDoesNotFit() {
        publish("root", yaml(DB, "p: a").setSecret(true), yaml("pay/app", "p: '${vault/db:p}'"));

        assertThat(subjects(publish("carol", yaml(DB, "p: \"a'b\\nc\"")))).containsExactly("pay/app");
    }

    @Test
    void anEntryThatStartsToUseASecretIsToldOfItsReaders() {
        publish("root", yaml(DB, "token: a").setSecret(true), yaml("pay/app", "t: 1"));

        assertThat(publish("carol", yaml("pay/app", USES_TOKEN)))
                .singleElement()
                .asString()
                .startsWith("pay/app starts to use the secret vault/db");
        publish("root", yaml("web/app", "t: 1"));
        assertThat(publish("carol", yaml("web/app", "t: ${pay/app:t}")))
                .singleElement()
                .asString()
                .startsWith("web/app starts to use the secret vault/db");
        assertThat(publish("carol", yaml("pay/app", USES_TOKEN + "\nx: 1"))).isEmpty();
    }

    @Test
    void aSecretUserIsFoundWithoutShowingItsPlaceholder() {
        publish("root", yaml(DB, "token: b"), yaml("pay/hidden", USES_TOKEN).setSecret(true));

        assertThat(references("root", DB).getUsedByCount()).isEqualTo(1);
        assertThat(references("carol", DB).getUsedByList()).isEmpty();
        assertThat(references("carol", "pay/hidden").getUsesList()).isEmpty();
        assertThat(publish("carol", yaml(DB, "x: 1")))
                .singleElement()
                .asString()
                .startsWith("pay/hidden cannot be resolved")
                .doesNotContain("token", "vault");
    }

    @Test
    void aCallerLearnsNothingAboutEntriesThatItMayNotRead() {
        publish("root", yaml(DB, "a: 1"), yaml("other/db", "a: 1"), yaml("pay/app", "a: ${other/db:a}"));

        assertThat(publish("dave", yaml("other/probe", "a: ${vault/db:no}\nb: ${vault/none:a}")))
                .singleElement()
                .asString()
                .contains("was not checked")
                .isEqualTo(publish("dave", yaml("other/valid", "a: ${vault/db:a}"))
                        .get(0)
                        .replace("valid", "probe"));
        assertThat(references("dave", "other/probe").getUsesList()).hasSize(2).noneMatch(ConfigReference::getMissing);
        assertThat(references("dave", "other/probe").getProblem()).isEmpty();
        assertThat(references("dave", "other/db").getUsedByList()).isEmpty();
        assertThat(references("dave", "other/db").getHiddenUsers()).isEqualTo(1);
        assertThat(publish("dave", yaml("other/db", "b: 1")))
                .containsExactly("an entry that you may not read cannot be resolved");
    }

    @Test
    void aCallerWhoMayOnlyWriteIsNotShownTheContentThatItRestores() {
        access.role(
                        "blind",
                        grant("pay/", AccessAction.ACCESS_ACTION_WRITE),
                        grant("vault/", AccessAction.ACCESS_ACTION_READ))
                .token("erin", "blind");
        publish("root", yaml("pay/app", USES_TOKEN));
        publish("root", yaml("pay/app", "t: 1"));

        assertThat(config("erin")
                        .rollback(ConfigRollbackRequest.newBuilder()
                                .setNamespace(namespace)
                                .addAllAllow(Harm.ids())
                                .setKey(key("pay/app"))
                                .setToVersion(1)
                                .build())
                        .getWarningsList())
                .containsExactly("pay/app cannot be resolved");
    }

    @Test
    void aRequestShowsWhatItWouldBreakWhenItIsRead() {
        publish("root", yaml(DB, "token: b").setSecret(true));
        ReviewSubmitResponse update =
                review("alice").submit(submission(ReviewChange.newBuilder().setPublish(drafts(yaml(DB, "x: 1")))));
        long removal = submit("alice", ReviewChange.newBuilder().setDelete(deletion(DB)));
        assertThat(update.getWarningsList()).isEmpty();

        publish("root", yaml("pay/app", USES_TOKEN));

        assertThat(subjects(show("bob", update.getRequest().getId()).getWarningsList()))
                .containsExactly("pay/app");
        assertThat(subjects(show("bob", removal).getWarningsList())).containsExactly("pay/app");
        assertThat(subjects(review("alice")
                        .submit(submission(ReviewChange.newBuilder().setDelete(deletion(DB))))
                        .getWarningsList()))
                .containsExactly("pay/app");
    }

    @Test
    void aValidationWarnsOfTheDraftAndOfItsUsers() {
        publish("root", yaml(DB, "token: b"), yaml("pay/app", USES_TOKEN));

        assertThat(config("carol")
                        .validate(ConfigValidateRequest.newBuilder()
                                .setNamespace(namespace)
                                .setKey(key(DB))
                                .setType(ConfigType.CONFIG_TYPE_YAML)
                                .setContent(ByteString.copyFromUtf8("a: ${no/entry:a}"))
                                .build())
                        .getProblemsList())
                .allMatch(ConfigProblem::getWarning)
                .satisfiesExactly(
                        own -> assertThat(own.getMessage()).contains("${no/entry:a}"),
                        user -> assertThat(user.getMessage()).startsWith("pay/app cannot be resolved"));
    }

    @Test
    void theReferencesOfAnEntryAreListedInBothDirections() {
        publish(
                "root",
                yaml(DB, "token: b"),
                yaml("pay/app", USES_TOKEN + "\nu: ${no/entry:a}"),
                yaml("web/app", "t: ${pay/app:t}"));

        ConfigReferencesResponse app = references("carol", "pay/app");

        assertThat(app.getUsesList())
                .extracting(ConfigReference::getGroup, ConfigReference::getMissing)
                .containsExactly(tuple("vault", false), tuple("no", true));
        assertThat(app.getProblem()).contains("${no/entry:a}");
        assertThat(references("carol", DB).getUsedByList())
                .extracting(ConfigUser::getKey, ConfigUser::getDirect)
                .containsExactly(tuple(key("pay/app"), true), tuple(key("web/app"), false));
        publish("root", yaml("pay/app", "t: 1"));
        assertThat(references("carol", DB).getUsedByList()).isEmpty();
    }

    @Test
    void theDiagnosticsListBrokenReferencesButNotTheSyntaxOfAShell() {
        publish("root", text("certs/ca", "x"), text("pay/tls", "${certs/ca}"), text("pay/run.sh", "echo ${PATH/old}"));
        assertThat(own(report("root").getBrokenList())).isEmpty();

        config("root").delete(deletion("certs/ca"));

        ReferenceReport report = report("root");
        assertThat(report.getIncomplete()).isFalse();
        assertThat(subjects(own(report.getBrokenList()))).containsExactly("pay/tls");
    }

    @Test
    void aHiddenSecretInAnImportLeadsToNoInventedTarget() {
        publish(
                "root",
                yaml("o/x.yml", "a: 1"),
                yaml(DB, "location: store:o/x.yml").setSecret(true));

        assertThat(publish("carol", yaml("spring/shop.yml", "spring.config.import: \"${vault/db:location}\"")))
                .isEmpty();
        assertThat(references("carol", "spring/shop.yml").getUsesList())
                .extracting(ConfigReference::getGroup)
                .containsExactly("vault", "*");
    }

    @Test
    void anAbortNamesTheCanaryThatNeedsIt() {
        publish("root", yaml(DB, "user: a"), yaml("pay/app", "t: 1"), yaml("web/app", "u: ${vault/db:user}"));
        startCanary(yaml(DB, "{user: a, token: b}"));
        startCanary(yaml("pay/app", USES_TOKEN));

        assertThat(subjects(config("root")
                        .abortGray(ConfigEndGrayRequest.newBuilder()
                                .setNamespace(namespace)
                                .addAllAllow(Harm.ids())
                                .setKey(key(DB))
                                .build())
                        .getWarningsList()))
                .containsExactly("the canary version of pay/app");
    }
}
