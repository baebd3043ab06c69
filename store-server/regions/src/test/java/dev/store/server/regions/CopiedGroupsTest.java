package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static dev.store.server.regions.Region.yaml;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionPauseRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewRuleRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the copies of another region's configuration. */
@Tag("slow")
class CopiedGroupsTest extends TwoRegions {

    private static final ByteString SCHEMA = ByteString.copyFromUtf8("{\"required\": [\"a\"]}");

    @Test
    void aPublicationArrivesWholeWithItsOriginAndCanariesStayAtHome() {
        us.publish("shared/old", "a: 0");
        eu.importFrom(us, groups("shared", "more"));

        us.config()
                .publish(us.publication(yaml("shared/a", "a: 1"), yaml("more/b", "b: 1"))
                        .setAuthor("team")
                        .setComment("why")
                        .build());
        us.config()
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setDraft(yaml("shared/a", "a: 2"))
                        .setRule(ConfigGrayRule.newBuilder().addCidrs("0.0.0.0/0"))
                        .build());
        us.delete("shared/old");
        eu.awaitCurrent(us);

        assertThat(eu.entries()).isEqualTo(Map.of("shared/a", "a: 1", "more/b", "b: 1"));
        ConfigEntry copy = eu.entry("shared/a");
        assertThat(copy.getRevision()).isEqualTo(eu.entry("more/b").getRevision());
        assertThat(List.of(copy.getOrigin().getRegion(), copy.getAuthor(), copy.getComment()))
                .containsExactly("us", "team", "why");

        us.config()
                .promoteGray(ConfigEndGrayRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setKey(key("shared/a"))
                        .build());
        await("the promoted version", () -> eu.entry("shared/a").getOrigin().getVersion() == 2);
    }

    @Test
    void everyWriteToACopyNamesItsHome() {
        us.publish("shared/a", "a: 1");
        eu.importFrom(us, groups("shared"));
        String namespace = eu.namespace;
        List<ThrowingCallable> writes = List.of(
                () -> eu.publish("shared/a", "a: 2"),
                () -> eu.publish("shared/new", "a: 2"),
                () -> eu.config()
                        .publish(eu.publication(yaml("shared/a", "a: 2"))
                                .setOverrideReason("urgent")
                                .build()),
                () -> eu.config()
                        .publish(eu.publication(yaml("shared/a", "a: 2"))
                                .setDryRun(true)
                                .build()),
                () -> eu.delete("shared/a"),
                () -> eu.config()
                        .rollback(ConfigRollbackRequest.newBuilder()
                                .setNamespace(namespace)
                                .setKey(key("shared/a"))
                                .setToVersion(1)
                                .build()),
                () -> eu.config()
                        .setSchema(ConfigSetSchemaRequest.newBuilder()
                                .setNamespace(namespace)
                                .setGroup("shared")
                                .setSchema(SCHEMA)
                                .build()),
                () -> eu.config()
                        .startGray(ConfigStartGrayRequest.newBuilder()
                                .setNamespace(namespace)
                                .setDraft(yaml("shared/a", "a: 2"))
                                .setRule(ConfigGrayRule.newBuilder().setPercent(1))
                                .build()));
        writes.forEach(
                write -> assertThat(refused(ErrorCode.READ_ONLY_COPY, write)).hasMessageContaining("region us"));
        refused(
                ErrorCode.READ_ONLY_COPY,
                () -> NamespacesGrpc.newBlockingStub(eu.channel())
                        .delete(DeleteNamespaceRequest.newBuilder()
                                .setNamespace(namespace)
                                .build()));

        ConfigPlanResponse plan = eu.config()
                .plan(ConfigPlanRequest.newBuilder()
                        .setNamespace(namespace)
                        .setUploadId("x".repeat(16) + namespace)
                        .setPrune(true)
                        .setSource(ConfigSource.newBuilder().addDrafts(yaml("local/a", "a: 1")))
                        .build());
        assertThat(plan.getItemsList())
                .noneMatch(item -> item.getKey().getGroup().equals("shared"));
        assertThat(eu.entries()).isEqualTo(Map.of("shared/a", "a: 1"));
    }

    /** hashicorp/consul-replicate#98, hashicorp/consul#8210 */
    @Test
    void theFirstCopyErasesNothingWithoutAConfirmation() {
        eu.publish("shared/a", "a: local");
        eu.publish("shared/mine", "a: local");
        us.publish("shared/a", "a: remote");
        RegionImportRequest.Builder request = eu.importRequest(us, groups("shared"));

        assertThat(refused(ErrorCode.LINK_FAILED, () -> eu.regions().import_(request.build())))
                .hasMessageContaining("has local entries");
        CopyDifferences plan = eu.regions()
                .import_(request.setReplace(true).setDryRun(true).build())
                .getDifferences();
        assertThat(plan.getReplacedList()).containsExactly(eu.namespace + ": shared/a");
        assertThat(plan.getDeletedList()).containsExactly(eu.namespace + ": shared/mine");
        eu.publish("shared/mine", "a: still writable");

        eu.regions().import_(request.setDryRun(false).build());
        eu.awaitCurrent(us);
        assertThat(eu.entries()).isEqualTo(Map.of("shared/a", "a: remote"));
    }

    private static void schema(Region region, String group, String name, ByteString schema) {
        region.config()
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setNamespace(region.namespace)
                        .setGroup(group)
                        .setName(name)
                        .setSchema(schema)
                        .build());
    }

    private static void purge(Region region, String entry) {
        region.config()
                .purge(ConfigPurgeRequest.newBuilder()
                        .setNamespace(region.namespace)
                        .setKey(key(entry))
                        .build());
    }

    private List<ConfigSchema> copiedSchemas() {
        return eu.config()
                .listSchemas(ConfigListSchemasRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .build())
                .getSchemasList();
    }

    @Test
    void thePlanNamesTheSchemasThatWouldBeLost() {
        schema(eu, "shared", "", SCHEMA);
        schema(eu, "more", "", SCHEMA);
        schema(us, "more", "", ByteString.copyFromUtf8("{}"));

        CopyDifferences plan = eu.regions()
                .import_(eu.importRequest(us, groups("shared", "more"))
                        .setReplace(true)
                        .setDryRun(true)
                        .build())
                .getDifferences();

        assertThat(plan.getDeletedList()).containsExactly(eu.namespace + ": schema shared/");
        assertThat(plan.getReplacedList()).containsExactly(eu.namespace + ": schema more/");
    }

    @Test
    void aHeldGroupDoesNotProlongTheAgreementToDelete() {
        us.publish("local/db", "host: us-db");
        us.publish("held/app", "url: ${local/db:host}");
        us.publish("held/keep", "a: 1");
        eu.publish("held/keep", "a: 1");
        us.publish("shared/a", "a: 1");
        eu.regions()
                .import_(eu.importRequest(us, groups("shared", "held"))
                        .setReplace(true)
                        .build());
        eu.awaitError(us, "group held is held");

        duringOutage(() -> {
            us.delete("shared/a");
            purge(us, "shared/a");
            us.delete("held/keep");
            purge(us, "held/keep");
            eu.publish("local/db", "host: eu-db");
        });

        assertThat(eu.entries()).containsKeys("shared/a", "held/app", "held/keep");
    }

    @Test
    void onlyTheHomeRemovesASchemaAndOnlyOnceNoEntryIsMerelyAbsent() {
        us.publish("shared/a", "a: 1");
        us.publish("shared/b", "a: 1");
        schema(us, "shared", "b", SCHEMA);
        eu.importFrom(us, groups("shared"));
        us.delete("shared/b");
        eu.awaitCurrent(us);
        purge(eu, "shared/b");
        assertThat(copiedSchemas()).hasSize(1);

        duringOutage(() -> {
            us.delete("shared/a");
            purge(us, "shared/a");
            purge(us, "shared/b");
        });
        assertThat(eu.imported(us).getConfiguration().getKeptList()).contains("schema shared/b is missing there");

        us.publish("shared/a", "a: 2");
        eu.awaitCurrent(us);
        assertThat(copiedSchemas()).isEmpty();
    }

    /** line/centraldogma#920 and #1183 */
    @Test
    void noSavedPositionHidesALocalEditOrAWiderSelection() {
        us.publish("later/a", "a: old");
        us.publish("shared/a", "a: 1");
        eu.importFrom(us, groups("shared"));
        eu.importFrom(us, groups("later"));
        assertThat(eu.entries()).containsEntry("later/a", "a: old");

        eu.detach(us, groups("shared"));
        eu.publish("shared/a", "a: edited");
        eu.regions()
                .import_(eu.importRequest(us, groups("shared")).setReplace(true).build());
        eu.awaitCurrent(us);

        assertThat(eu.entries()).containsEntry("shared/a", "a: 1");
    }

    @Test
    void importsAtTheSameMomentAllTakeEffect() {
        List<String> names = List.of("first", "second", "third");
        names.forEach(group -> us.publish(group + "/a", "a: 1"));

        names.stream()
                .map(group -> eu.importRequest(us, groups(group)).build())
                .map(request ->
                        CompletableFuture.runAsync(() -> eu.regions().import_(request), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        eu.awaitCurrent(us);

        assertThat(eu.entries()).containsOnlyKeys("first/a", "second/a", "third/a");
    }

    /** hashicorp/consul#7817 */
    @Test
    void theHomeMovesWithADetachAndAnImportAndNeverFormsACircle() {
        us.publish("shared/a", "a: 1");
        eu.importFrom(us, groups("shared"));
        RegionImportRequest back =
                us.importRequest(eu, groups("shared")).setReplace(true).build();
        assertThat(refused(ErrorCode.LINK_FAILED, () -> us.regions().import_(back)))
                .hasMessageContaining("its home is region us");

        us.publish("shared/a", "a: old home");
        eu.detach(us, groups("shared"));
        eu.publish("shared/a", "a: new home");
        us.regions().import_(back);
        us.awaitCurrent(eu);

        assertThat(List.of(eu.entries(), us.entries())).containsOnly(Map.of("shared/a", "a: new home"));
        assertThat(us.config()
                        .get(ConfigGetRequest.newBuilder()
                                .setNamespace(us.namespace)
                                .setKey(key("shared/a"))
                                .setVersion(2)
                                .build())
                        .getEntry()
                        .getContent()
                        .toStringUtf8())
                .isEqualTo("a: old home");
    }

    @Test
    void anEntryThatIsMerelyAbsentIsKeptAndReportedUntilAnOperatorAgrees() {
        us.publish("shared/purged", "a: 1");
        us.publish("shared/deleted", "a: 1");
        eu.importFrom(us, groups("shared"));

        duringOutage(() -> {
            us.delete("shared/deleted");
            us.delete("shared/purged");
            us.config()
                    .purge(ConfigPurgeRequest.newBuilder()
                            .setNamespace(us.namespace)
                            .setKey(key("shared/purged"))
                            .build());
        });
        assertThat(eu.entries()).containsOnlyKeys("shared/purged");
        assertThat(eu.imported(us).getConfiguration().getKeptList())
                .singleElement()
                .asString()
                .startsWith("shared/purged");

        eu.regions()
                .import_(eu.importRequest(us, groups("shared")).setReplace(true).build());
        eu.awaitCurrent(us);
        assertThat(eu.entries()).isEmpty();
    }

    @Test
    void aGroupWithAnUnresolvedPlaceholderIsHeldWhileTheOthersGoOn() {
        us.publish("local/db", "host: us-db");
        eu.publish("local/other", "a: 1");
        eu.importFrom(us, groups("shared", "more"));

        us.config()
                .publish(us.publication(yaml("shared/app", "url: ${local/db:host}"), yaml("shared/with-it", "a: 1"))
                        .build());
        eu.awaitError(us, "group shared is held");
        us.publish("more/a", "a: 1");
        await("the other group", () -> eu.entries().containsKey("more/a"));
        assertThat(eu.entries()).doesNotContainKeys("shared/app", "shared/with-it");

        eu.publish("local/db", "host: eu-db");
        eu.awaitCurrent(us);
        assertThat(eu.config()
                        .get(ConfigGetRequest.newBuilder()
                                .setNamespace(eu.namespace)
                                .setKey(key("shared/app"))
                                .setResolve(true)
                                .build())
                        .getEntry()
                        .getContent()
                        .toStringUtf8())
                .contains("eu-db");
    }

    @Test
    void aGroupThatWasPublishedTogetherWithAHeldOneWaitsForIt() {
        us.publish("local/db", "host: us-db");
        eu.importFrom(us, groups("a", "b", "c"));
        us.config()
                .publish(us.publication(yaml("a/x", "v: 1"), yaml("b/x", "url: ${local/db:host}"))
                        .build());
        eu.awaitError(us, "group a, b is held");

        us.publish("b/x", "next: ${local/db:host}");
        us.publish("c/x", "v: 1");
        await("the other group", () -> eu.entries().containsKey("c/x"));

        assertThat(eu.entries()).containsOnlyKeys("c/x");
    }

    @Test
    void schemasAreCopiedEvenIfForcedAndApplyAfterADetach() {
        us.publish("shared/legacy", "b: 1");
        us.config()
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setGroup("shared")
                        .setSchema(SCHEMA)
                        .setForce(true)
                        .build());
        eu.importFrom(us, groups("shared"));
        assertThat(eu.entries()).containsOnlyKeys("shared/legacy");

        eu.detach(us, groups("shared"));

        refused(ErrorCode.SCHEMA_VIOLATED, () -> eu.publish("shared/new", "b: 1"));
    }

    @Test
    void aPauseHoldsConfigurationButNotServices() {
        eu.importFrom(us, groups("shared").addServices("pay"));
        RegionPauseRequest.Builder pause =
                RegionPauseRequest.newBuilder().setNamespace(eu.namespace).setRegion("us");

        eu.regions().pause(pause.setPaused(true).build());
        us.publish("shared/a", "a: 1");
        us.register("pay", "1", "10.2.0.1");
        await("the instance", () -> !eu.copied(us, "pay").isEmpty());
        assertThat(eu.entries()).isEmpty();
        refused(
                ErrorCode.LINK_FAILED,
                () -> eu.regions()
                        .import_(eu.importRequest(us, groups("shared"))
                                .setReplace(true)
                                .build()));
        eu.regions().pause(pause.setPaused(false).build());
        eu.awaitCurrent(us);
        assertThat(eu.entries()).containsOnlyKeys("shared/a");
    }

    @Test
    void aLocalApprovalRuleHoldsAVersionThatNobodyReviewed() {
        us.publish("shared/a", "a: 1");
        ReviewGrpc.newBlockingStub(eu.channel())
                .setRule(ReviewRuleRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .setGroup("shared")
                        .build());
        RegionImportRequest.Builder request = eu.importRequest(us, groups("shared"));
        assertThat(refused(ErrorCode.LINK_FAILED, () -> eu.regions().import_(request.build())))
                .hasMessageContaining("--override");
        eu.regions().import_(request.setOverrideReason("new region").build());
        eu.awaitCurrent(us);

        us.publish("shared/a", "a: 2");
        eu.awaitError(us, "was not reviewed in region us");
        assertThat(eu.entries()).containsEntry("shared/a", "a: 1");

        ReviewGrpc.newBlockingStub(us.channel())
                .setRule(ReviewRuleRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setGroup("shared")
                        .build());
        us.config()
                .publish(us.publication(yaml("shared/a", "a: 3"))
                        .setOverrideReason("incident")
                        .build());
        eu.awaitCurrent(us);
        assertThat(eu.entry("shared/a").getReview().getOverrideReason()).isEqualTo("incident");
    }

    @Test
    void aCopyLargerThanOneStepPutsTheTargetsOfPlaceholdersFirst() {
        us.publish("shared/z-target", "host: db");
        for (int batch = 0; batch < 5; batch++) {
            String prefix = "shared/a" + batch + "-";
            us.config()
                    .publish(us.publication(IntStream.range(0, 60)
                                    .mapToObj(i -> yaml(prefix + i, "url: ${shared/z-target:host}"))
                                    .toArray(ConfigDraft.Builder[]::new))
                            .build());
        }

        eu.importFrom(us, groups("shared"));

        assertThat(eu.entries()).isEqualTo(us.entries());
        assertThat(eu.entry("shared/z-target").getRevision())
                .isLessThanOrEqualTo(eu.entry("shared/a0-0").getRevision());
    }

    @Test
    void aShellsSubstitutionThatOnlyWarnsAtHomeIsCopied() {
        eu.importFrom(us, groups("shared"));
        for (String content : List.of("path: ${PATH/usr}", "path: ${PATH/usr}:${HOME/old}")) {
            us.publish("shared/run", content);
            eu.awaitCurrent(us);
        }
        assertThat(eu.entry("shared/run").getOrigin().getVersion()).isEqualTo(2);
    }
}
