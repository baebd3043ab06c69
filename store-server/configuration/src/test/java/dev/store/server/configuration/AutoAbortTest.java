package dev.store.server.configuration;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigCalls.instance;
import static dev.store.server.testing.ConfigCalls.text;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigCanaryStep;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigHistoryResponse;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests canary releases that abort by themselves, with subscribers on different members. */
@Tag("slow")
class AutoAbortTest {
    private static final String ENTRY = "g/a";

    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.withNamespacePerTest(3);

    private TestCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = SHARED.get();
    }

    private ConfigStartGrayRequest.Builder request(String content) {
        return ConfigStartGrayRequest.newBuilder()
                .setNamespace(SHARED.namespace())
                .setDraft(text(ENTRY, content))
                .setRule(ConfigGrayRule.newBuilder().addAllInstances(List.of("a", "b", "c")));
    }

    private void start(ConfigStartGrayRequest.Builder request) {
        config(cluster.leader()).startGray(request.build());
    }

    private WireSubscriber subscribe(Node node, String id) {
        return new WireSubscriber(
                        node,
                        WireSubscriber.to(ENTRY)
                                .setNamespace(SHARED.namespace())
                                .setInstance(instance(id)))
                .awaitInStep();
    }

    private ConfigHistoryResponse history() {
        return config(cluster.leader())
                .history(ConfigHistoryRequest.newBuilder()
                        .setNamespace(SHARED.namespace())
                        .setKey(key(ENTRY))
                        .build());
    }

    /** Rejects a version, and disconnects once the member has the rejection. */
    private void reject(Node node, String id, long version) {
        reject(node, id, version, ("bad " + version)::equals);
    }

    /** @param shown recognizes the failure in the rollout status */
    private void reject(Node node, String id, long version, Predicate<String> shown) {
        ConfigReceiptsRequest receipts = ConfigReceiptsRequest.newBuilder()
                .setNamespace(SHARED.namespace())
                .setKey(key(ENTRY))
                .build();
        String failure = "bad " + version;
        try (WireSubscriber subscriber = subscribe(node, id)) {
            subscriber.acknowledge(ENTRY, version, failure);
            TestCluster.await(
                    "the rejection by " + id,
                    () -> config(node).receipts(receipts).getReceiptsList().stream()
                            .anyMatch(receipt ->
                                    receipt.getInstance().getId().equals(id) && shown.test(receipt.getFailure())));
        }
    }

    private ConfigHistoryResponse await(Predicate<ConfigHistoryResponse> condition) {
        TestCluster.await("the canary release to change", () -> condition.test(history()));
        return history();
    }

    @Test
    void rejectionsOnSeveralMembersAddUpAcrossALeaderChangeAndARuleChange() {
        start(request("x").setAutoAbort(2));
        reject(cluster.node(0), "a", 1);
        reject(cluster.node(1), "a", 1);
        await(history -> history.getGray().getRejectedByList().equals(List.of("a")));

        cluster.handLeadershipTo(cluster.follower());
        cluster.awaitReady();
        start(request("").clearDraft().setKey(key(ENTRY)));
        reject(cluster.follower(), "b", 1);

        ConfigCanaryStep step =
                await(history -> !history.hasGray()).getVersions(0).getCanarySteps(1);
        assertThat(step.getAction()).isEqualTo(ConfigCanaryStep.Action.ACTION_ABORTED);
        assertThat(step.getPrincipal()).isEqualTo("system:canary");
        assertThat(step.getComment()).isEqualTo("rejected by 2 instances, such as b: bad 1");
    }

    @Test
    void onlyRejectionsOfTheCanaryVersionByItsInstancesCount() {
        Node node = cluster.follower();
        config(node)
                .publish(ConfigMessages.release(text(ENTRY, "stable")).toBuilder()
                        .setNamespace(SHARED.namespace())
                        .build());
        start(request("x").setAutoAbort(2));
        reject(node, "a", 2);
        await(history -> history.getGray().getRejectedByCount() == 1);
        start(request("y"));

        reject(node, "b", 2);
        reject(node, "other", 3);
        reject(node, "c", 3);

        ConfigHistoryResponse history =
                await(now -> !now.hasGray() || now.getGray().getRejectedByCount() > 0);
        assertThat(history.getGray().getRejectedByList()).containsExactly("c");
        assertThat(history.getGray().getAutoAbort()).isEqualTo(2);
    }

    @Test
    void theErrorIsNotKeptIfAPlaceholderMayHaveInsertedASecret() {
        start(request("${g/password}").setAutoAbort(1));

        reject(cluster.follower(), "a", 1, failure -> failure.contains("withheld"));

        assertThat(await(history -> !history.hasGray())
                        .getVersions(0)
                        .getCanarySteps(0)
                        .getComment())
                .startsWith("rejected by a;")
                .doesNotContain("bad");
    }

    @Test
    void aReleaseThatDoesNotAbortStillRecordsARejection() {
        start(request("x"));

        reject(cluster.follower(), "a", 1);

        await(history -> history.getGray().getRejectedByList().equals(List.of("a")));
        start(request("x"));
        assertThat(history().getGray().getRejectedByList()).isEmpty();
    }

    @Test
    void aRejectedVersionReachesNoFurtherSubscribersAfterItsInstanceHasGone() {
        start(request("x"));
        reject(cluster.follower(), "a", 1);
        await(history -> history.getGray().getRejectedByCount() == 1);
        ConfigEndGrayRequest.Builder end = ConfigEndGrayRequest.newBuilder()
                .setNamespace(SHARED.namespace())
                .setKey(key(ENTRY));

        assertThat(refused(
                        ErrorCode.UNSAFE_CHANGE, () -> config(cluster.leader()).promoteGray(end.build())))
                .hasMessageContainingAll("rejected by a", "--allow rejected-version");
        refused(
                ErrorCode.UNSAFE_CHANGE,
                () -> start(request("")
                        .clearDraft()
                        .setKey(key(ENTRY))
                        .setRule(ConfigGrayRule.newBuilder().setPercent(100))));
        assertThat(config(cluster.leader())
                        .promoteGray(end.addAllow("rejected-version").build())
                        .getNewestVersion())
                .isEqualTo(1);
    }

    @Test
    void aRollbackToAnAbortedVersionMustBeAllowed() {
        config(cluster.leader())
                .publish(ConfigMessages.release(text(ENTRY, "stable")).toBuilder()
                        .setNamespace(SHARED.namespace())
                        .build());
        start(request("x").setAutoAbort(1));
        reject(cluster.leader(), "a", 2);
        await(history -> !history.hasGray());
        ConfigRollbackRequest.Builder back = ConfigRollbackRequest.newBuilder()
                .setNamespace(SHARED.namespace())
                .setKey(key(ENTRY));

        refused(
                ErrorCode.UNSAFE_CHANGE,
                () -> config(cluster.leader()).rollback(back.setToVersion(2).build()));
        assertThat(config(cluster.leader())
                        .rollback(back.addAllow("rejected-version").build())
                        .getWarningsList())
                .singleElement()
                .asString()
                .contains("never promoted");
        assertThat(config(cluster.leader())
                        .rollback(back.setToVersion(1).build())
                        .getWarningsList())
                .isEmpty();
    }

    @Test
    void theSettingIsValidated() {
        refused(ErrorCode.INVALID_ARGUMENT, () -> start(request("x").addRejectionsFrom("")));
        refused(ErrorCode.INVALID_ARGUMENT, () -> start(request("x").setAutoAbort(101)));
        refused(
                ErrorCode.INVALID_ARGUMENT,
                () -> start(request("x").clearDraft().setKey(key(ENTRY)).setAutoAbort(1)));
    }

    @Test
    void theRejectionOfAnUnnamedPrincipalStopsThePromotionAndAbortsNothing() {
        Node node = cluster.leader();
        start(request("x").setAutoAbort(1).addRejectionsFrom("token:other"));
        long started = node.revision();
        ConfigEndGrayRequest end = ConfigEndGrayRequest.newBuilder()
                .setNamespace(SHARED.namespace())
                .setKey(key(ENTRY))
                .build();

        reject(node, "a", 1);
        TestCluster.await("the record of the rejection", () -> node.revision() > started);

        assertThat(refused(ErrorCode.UNSAFE_CHANGE, () -> config(node).promoteGray(end)))
                .hasMessageContaining("does not name");
        start(request("y"));
        assertThat(config(node).promoteGray(end).getVersion()).isEqualTo(2);
    }
}
