package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeleteSchemaRequest;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigPurgeResponse;
import dev.store.api.v1.ConfigReceipt;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.upkeep.RetentionJob;
import dev.store.server.configuration.upkeep.RetentionSweep;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.TrustedClock;
import dev.store.server.testing.ConfigCalls;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what becomes of deleted entries and old versions. Each test has its own namespace. */
@Tag("slow")
class DeletedEntriesTest extends OneNode {
    private static final String ENTRY = "g/a";

    private TestCluster.Node node;
    private String namespace;

    @BeforeEach
    void prepare() {
        node = node();
        namespace = "n" + Integer.toHexString(name().hashCode());
    }

    @Test
    void theOwnSchemaAndRetentionOfADeletedEntryUseNoQuota() {
        quota(Quota.newBuilder().setKeys(6));
        for (int i = 0; i < 8; i++) {
            publish("g/e" + i);
            retain("e" + i, 5, 0);
            delete("g/e" + i);
            schema("e" + i);
        }
        assertThat(used()).containsExactly(0L, 0L);

        config(node)
                .deleteSchema(ConfigDeleteSchemaRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup("g")
                        .setName("e0")
                        .build());
        assertThat(used()).containsExactly(0L, 0L);
    }

    @Test
    void deletedEntriesUseNoQuota() {
        quota(Quota.newBuilder().setKeys(4).setBytes(1_000));
        for (int i = 0; i < 10; i++) {
            publishAndDelete("g/e" + i);
        }
        assertThat(used()).containsExactly(0L, 0L);

        publish("g/e0");
        assertThat(used().get(0)).as("the head record and three versions").isEqualTo(4);
        delete("g/e0");
        retain("", 2, 0);
        sweepAfterDays(0);
        assertThat(history("g/e0")).containsExactly(4L, 3L);
        assertThat(used().get(0)).as("the policy").isEqualTo(1);
    }

    @Test
    void aDeletedEntryIsListedAndCanBeRolledBackForThirtyDays() {
        publishAndDelete(ENTRY);
        publish("g/b");
        publishAndDelete("g/c");
        sweepAfterDays(29);
        assertThat(listWithDeleted()).containsExactly("a", "b", "c");
        config(node)
                .rollback(ConfigRollbackRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(ENTRY))
                        .setToVersion(1)
                        .build());

        sweepAfterDays(31);

        assertThat(listWithDeleted()).containsExactly("a", "b");
        assertThat(history(ENTRY)).containsExactly(3L, 2L, 1L);
        assertThat(publish("g/c")).isEqualTo(3);
        assertThat(publish("g/new")).isEqualTo(1);
    }

    @Test
    void nothingRemainsOfAnAbandonedNamespaceAndItsNumbersStillContinue() {
        schema("a");
        retain("a", 0, 5);
        publishAndDelete(ENTRY);
        startCanary("g/never");
        config(node)
                .abortGray(ConfigEndGrayRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key("g/never"))
                        .build());

        sweepAfterDays(31);

        assertThat(records()).isZero();
        assertThat(publish(ENTRY)).isEqualTo(3);
        assertThat(history(ENTRY)).containsExactly(3L);
    }

    @Test
    void aSchemaForTheNextEntryOutlastsTheDeletedOne() {
        publishAndDelete(ENTRY);
        schema("a");
        sweepAfterDays(31);

        assertThat(listWithDeleted()).isEmpty();
        assertThat(config(node)
                        .listSchemas(ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .getSchemasList())
                .hasSize(1);
    }

    @Test
    void aPolicyAppliesToEntriesThatNoLongerChange() {
        for (int i = 0; i < 4; i++) {
            publish(ENTRY);
        }
        retain("", 3, 90);
        retain("kept", 5, 0);
        retain("marker", 1, 0);
        List.of("g/gone", "g/kept", "g/marker").forEach(this::publishAndDelete);

        sweepAfterDays(89);
        assertThat(history(ENTRY)).containsExactly(4L, 3L, 2L);
        assertThat(listWithDeleted()).containsExactly("a", "gone", "kept");

        sweepAfterDays(91);
        assertThat(history(ENTRY)).containsExactly(4L);
        assertThat(listWithDeleted()).containsExactly("a", "kept");
        assertThat(refused(
                                ErrorCode.VERSION_NOT_FOUND,
                                () -> config(node)
                                        .get(ConfigGetRequest.newBuilder()
                                                .setNamespace(namespace)
                                                .setKey(key(ENTRY))
                                                .setVersion(2)
                                                .build()))
                        .details())
                .containsEntry("first_kept", "4");
    }

    @Test
    void deletedEntriesTakeNoMoreDiskThanTheQuota() {
        quota(Quota.newBuilder().setBytes(500));
        for (int i = 9; i >= 0; i--) {
            publishAndDelete("g/e" + i);
        }

        sweepAfterDays(0);

        assertThat(listWithDeleted()).startsWith("e0", "e1", "e2").hasSizeLessThan(7);
    }

    @Test
    void theTurnoverOfOneGroupLeavesTheHistoryOfSmallerGroups() {
        quota(Quota.newBuilder().setBytes(700));
        publishAndDelete("a/before");
        publishAndDelete("o/behind");
        for (int i = 0; i < 15; i++) {
            publishAndDelete("g/e" + i);
        }

        sweepAfterDays(0);

        assertThat(history("a/before")).hasSize(2);
        assertThat(history("o/behind")).hasSize(2);
        assertThat(listWithDeleted()).contains("e14").doesNotContain("e0");
    }

    @Test
    void aWallClockThatJumpsAheadDeletesNothing(@TempDir Path empty) {
        publishAndDelete(ENTRY);
        AtomicLong nanos = new AtomicLong();
        TrustedClock clock =
                new TrustedClock(empty.resolve(TrustedClock.FILE), nanos::get, () -> Long.MAX_VALUE, node::revision);
        RetentionJob job = new RetentionJob(node.server().replica(), nanos::get, clock);
        try {
            job.tick();
            TestCluster.await("the sweep", job::isIdle);
            assertThat(listWithDeleted()).containsExactly("a");

            clock.observe();
            nanos.set(Duration.ofDays(31).toNanos());
            job.tick();
            TestCluster.await("the sweep", job::isIdle);
            assertThat(listWithDeleted()).isEmpty();
        } finally {
            job.close();
        }
    }

    @Test
    void aPurgeRemovesOnlyTheDeletedEntryThatWasShown() {
        schema("a");
        publish(ENTRY);
        refused(ErrorCode.INVALID_ARGUMENT, () -> config(node).purge(purge().build()));
        delete(ENTRY);
        ConfigPurgeResponse plan = config(node).purge(purge().setDryRun(true).build());
        assertThat(List.of(plan.getVersions(), plan.getLastVersion())).containsOnly(2L);
        publishAndDelete(ENTRY);
        refused(
                ErrorCode.VERSION_CONFLICT,
                () -> config(node).purge(purge().setExpectedVersion(2).build()));

        quota(Quota.newBuilder().setBytes(1));
        ConfigPurgeResponse purged = config(node).purge(purge().build());

        assertThat(purged.getVersions()).isEqualTo(4);
        assertThat(purged.getSchema()).isTrue();
        assertThat(records()).as("the floors").isEqualTo(1);
        refused(ErrorCode.CONFIG_NOT_FOUND, () -> history(ENTRY));
    }

    @Test
    void aSubscriberThatWasAwayLearnsOfADeletionAPurgeAndAReturn() {
        publish(ENTRY);
        publishAndDelete(ENTRY);
        assertThat(resume(1)).containsExactly("g/a 2 NEXT {}", "g/a 3 NEXT -");
        assertThat(resume(3)).isEmpty();
        config(node).purge(purge().build());
        assertThat(resume(1)).containsExactly("g/a 0 REVERTED -");
        publish(ENTRY);
        assertThat(resume(1)).containsExactly("g/a 4 GAP {}");
    }

    @Test
    void aCanaryReleaseCanStartOnADeletedEntry() {
        publishAndDelete(ENTRY);
        startCanary(ENTRY);
        sweepAfterDays(31);

        assertThat(resume(1)).containsExactly("g/a 2 NEXT -");
        assertThat(history(ENTRY)).containsExactly(3L, 2L, 1L);
    }

    @Test
    void aSubscriberOfAGroupDropsOldDeletionsAndAcceptsTheirLateAcknowledgements() {
        try (WireSubscriber subscriber = new WireSubscriber(
                        node,
                        ConfigSubscription.newBuilder()
                                .setNamespace(namespace)
                                .addGroups("g")
                                .setInstance(ConfigCalls.instance("i")))
                .awaitInStep()) {
            publishAndDelete(ENTRY);
            String[] others = IntStream.range(0, 64).mapToObj(i -> "g/e" + i).toArray(String[]::new);
            publish(others);
            delete(others);
            subscriber.awaitChanges(130);

            subscriber.acknowledge(ENTRY, 2, "");
            subscriber.acknowledge("g/e0", 2, "");

            TestCluster.await("the acknowledgement", () -> receipt("g/e0").getRunningVersion() == 2);
            assertThat(List.of(receipt(ENTRY).getSentVersion(), receipt(ENTRY).getRunningVersion()))
                    .containsOnly(0L);
        }
    }

    @Test
    @Tag("full")
    void anUpgradeFreesTheQuotaOfEarlierDeletionsAndKeepsTheirHistory(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of())) {
            node = cluster.node(0);
            quota(Quota.newBuilder().setKeys(100));
            publish(ENTRY);
            // A deletion below feature level 11, which does not set `expires`.
            EntryName name = EntryName.of(namespace, key(ENTRY));
            node.server()
                    .replica()
                    .propose(RecordCommand.by(DeletedEntries.JOB.in(namespace))
                            .put(
                                    name.versionKey(2),
                                    EntryVersion.record(ConfigEntry.newBuilder()
                                            .setCause(ConfigCause.CONFIG_CAUSE_DELETE)
                                            .build()))
                            .put(
                                    name.key(RecordKind.CONFIG),
                                    ConfigRecord.newBuilder()
                                            .setLastVersion(2)
                                            .setNewestVersion(2)
                                            .setFirstKept(1)
                                            .setDeleted(true)
                                            .build())
                            .build())
                    .join();
            assertThat(used().get(0)).isEqualTo(3);

            publishAndDelete("g/later");
            sweepAfterDays(400);
            sweepAfterDays(400);

            assertThat(used()).containsExactly(0L, 0L);
            assertThat(listWithDeleted()).containsExactly("a");
            assertThat(history(ENTRY)).containsExactly(2L, 1L);
        }
    }

    private ConfigReceipt receipt(String entry) {
        return config(node)
                .receipts(ConfigReceiptsRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build())
                .getReceipts(0);
    }

    private List<String> resume(long known) {
        try (WireSubscriber subscriber = new WireSubscriber(
                node,
                WireSubscriber.to(ENTRY)
                        .setNamespace(namespace)
                        .addKnown(ConfigKnown.newBuilder().setKey(key(ENTRY)).setVersion(known)))) {
            return subscriber.awaitInStep().received();
        }
    }

    private void sweepAfterDays(int days) {
        long laterMs = System.currentTimeMillis() + Duration.ofDays(days).toMillis();
        RetentionSweep.run(node.server().replica(), (timestampMs, revision) -> laterMs - timestampMs);
    }

    private long records() {
        try (KeyspaceView view = node.server().replica().view()) {
            return view.count(Namespaces.range(namespace), 0);
        }
    }

    private ConfigPurgeRequest.Builder purge() {
        return ConfigPurgeRequest.newBuilder().setNamespace(namespace).setKey(key(ENTRY));
    }

    private void publishAndDelete(String entry) {
        publish(entry);
        delete(entry);
    }

    private long publish(String... entries) {
        ConfigPublishRequest.Builder request =
                ConfigPublishRequest.newBuilder().setNamespace(namespace).setForce(true);
        Stream.of(entries).forEach(entry -> request.addDrafts(typed(entry, ConfigType.CONFIG_TYPE_JSON, "{}")));
        return config(node).publish(request.build()).getOutcomes(0).getVersion();
    }

    private void delete(String... entries) {
        ConfigDeleteRequest.Builder request = ConfigDeleteRequest.newBuilder().setNamespace(namespace);
        Stream.of(entries).forEach(entry -> request.addDeletionsBuilder().setKey(key(entry)));
        config(node).delete(request.build());
    }

    private void startCanary(String entry) {
        config(node)
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(namespace)
                        .setDraft(ConfigCalls.text(entry, "canary"))
                        .setRule(ConfigGrayRule.newBuilder().addInstances("other"))
                        .build());
    }

    private void schema(String name) {
        config(node)
                .setSchema(ConfigSetSchemaRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup("g")
                        .setName(name)
                        .setSchema(ByteString.copyFromUtf8("{}"))
                        .build());
    }

    private void retain(String name, int versions, int days) {
        config(node)
                .setRetention(ConfigSetRetentionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup("g")
                        .setName(name)
                        .setRetention(ConfigRetention.newBuilder()
                                .setMaxVersions(versions)
                                .setMaxAgeMs(Duration.ofDays(days).toMillis()))
                        .build());
    }

    private List<Long> history(String entry) {
        return config(node)
                .history(ConfigHistoryRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build())
                .getVersionsList()
                .stream()
                .map(ConfigEntry::getVersion)
                .toList();
    }

    private List<String> listWithDeleted() {
        return config(node)
                .list(ConfigListRequest.newBuilder()
                        .setNamespace(namespace)
                        .setDeleted(true)
                        .build())
                .getEntriesList()
                .stream()
                .map(entry -> entry.getKey().getName())
                .toList();
    }

    private void quota(Quota.Builder quota) {
        var _ = QuotasGrpc.newBlockingStub(node.channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(namespace)
                        .setQuota(quota)
                        .build());
    }

    /** The keys and the bytes. */
    private List<Long> used() {
        Quota used = QuotasGrpc.newBlockingStub(node.channel())
                .listQuotas(
                        ListQuotasRequest.newBuilder().setNamespace(namespace).build())
                .getNamespaces(0)
                .getUsed();
        return List.of(used.getKeys(), used.getBytes());
    }
}
