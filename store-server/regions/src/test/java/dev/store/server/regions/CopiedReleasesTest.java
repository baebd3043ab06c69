package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static dev.store.server.testing.Fleet.stages;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigListReleasesRequest;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.server.testing.Fleet;
import dev.store.server.testing.TestCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a region takes the staged releases of a group that it copies from us. */
@Tag("slow")
class CopiedReleasesTest extends TwoRegions {
    private Fleet home;
    private Fleet copy;

    @BeforeEach
    void startFleets() {
        home = new Fleet(us.namespace);
        copy = new Fleet(eu.namespace);
        us.publish("pay/a", "fee: 1");
        us.publish("local/x", "fine: 1\nrisky: 1");
        eu.publish("local/x", "fine: 1\nrisky: reject");
        eu.importFrom(us, groups("pay"));
        home.start(us.channel(), "pay", 2, "pay");
        copy.start(eu.channel(), "pay", 3, "pay");
    }

    @AfterEach
    void stopFleets() {
        home.close();
        copy.close();
    }

    /** Releases at home, and returns the report of the copy. */
    private ConfigRegionRelease release(String a, String b) {
        return report(
                home.release(us.config(), Map.of("pay/a", a, "pay/b", b, "local/x", "fine: 1\nrisky: 1"), stages(1)));
    }

    private ConfigRegionRelease report(long id) {
        return home.await(
                        us.config(),
                        id,
                        release -> release.getRegionsList().stream()
                                .anyMatch(region -> region.getState() == State.STATE_RELEASED
                                        || region.getState() == State.STATE_ABORTED))
                .getRegions(0);
    }

    @Test
    void aCopyTakesTheReleaseInItsOwnStagesUnderTheSameVersionNumbers() {
        home.awaitEnd(
                us.config(),
                home.release(us.config(), Map.of("pay/a", "fee: reject", "local/x", "fine: 1\nrisky: 1"), stages(1)));

        ConfigRegionRelease report = release("fee: 2", "b: 1");

        assertThat(List.of(report.getRegion(), report.getState())).containsExactly("eu", State.STATE_RELEASED);
        assertThat(eu.entry("pay/a").getVersion())
                .isEqualTo(us.entry("pay/a").getVersion())
                .isEqualTo(3);
        ConfigRelease local = copy.awaitEnd(eu.config(), eu.entry("pay/a").getRelease());
        assertThat(List.of(local.getHome(), local.getComment(), local.getStage()))
                .containsExactly("us", "git abc", 3);
        assertThat(copy.reachedBy("reject")).isEmpty();
        eu.awaitCurrent(us);
    }

    @Test
    void aReleaseThatFailsInTheCopyIsTriedOnceAndItsFixBringsAllItsEntries() {
        ConfigRegionRelease report = release("fee: ${local/x:risky}", "b: 1");

        assertThat(report.getState()).isEqualTo(State.STATE_ABORTED);
        assertThat(report.getStatus()).contains("pay/a was rejected by pay/host/0");
        eu.awaitError(us, "keeps its old versions");
        // A new stream has only the stored state to go by.
        us.door.drop();
        us.publish("pay/other", "o: 1");
        TestCluster.await("the unrelated entry", () -> eu.entries().containsKey("pay/other"));
        assertThat(eu.entries()).containsEntry("pay/a", "fee: 1").doesNotContainKey("pay/b");
        assertThat(eu.config()
                        .listReleases(ConfigListReleasesRequest.newBuilder()
                                .setNamespace(eu.namespace)
                                .build())
                        .getReleasesList())
                .hasSize(1);
        assertThat(copy.reachedBy("reject")).hasSize(1);

        assertThat(release("fee: ${local/x:fine}", "b: 1").getState()).isEqualTo(State.STATE_RELEASED);
        assertThat(List.of(eu.entry("pay/a").getVersion(), eu.entry("pay/b").getVersion()))
                .containsExactly(3L, 1L);
    }

    @Test
    void contentThatHasFailedInTheCopyIsTriedAgainWhenTheHomeReturnsToIt() {
        release("fee: ${local/x:risky}", "b: 1");
        release("fee: 3", "b: 1");

        us.publish("pay/a", "fee: ${local/x:risky}");

        eu.awaitError(us, "keeps its old versions of pay/a, because");
        assertThat(eu.entries()).containsEntry("pay/a", "fee: 3");
        assertThat(copy.reachedBy("reject")).hasSize(1);
    }

    @Test
    void theHomeLearnsWhatAReleaseThatHasPassedInTheCopyLeavesOpen() {
        release("fee: ${local/x:risky}", "b: 1");
        long id = home.release(
                us.config(),
                Map.of(
                        "pay/a",
                        "fee: ${local/x:risky}",
                        "pay/b",
                        "b: 1",
                        "pay/c",
                        "c: 1",
                        "local/x",
                        "fine: 1\nrisky: 1"),
                stages(1));
        assertThat(report(id).getStatus()).contains("keeps its old versions of pay/a and 1 more");

        copy.close();
        assertThat(release("fee: 3", "b: 2").getStatus()).contains("not checked");
    }

    @Test
    void aReleaseListsARegionThatHasTakenThePreviousOneAndIsOutOfContactNow() {
        release("fee: 2", "b: 1");

        duringOutage(() -> {
            long id = home.release(us.config(), Map.of("pay/a", "fee: 3", "local/x", "fine: 1\nrisky: 1"), stages(1));

            assertThat(home.awaitEnd(us.config(), id).getRegionsList())
                    .containsExactly(
                            ConfigRegionRelease.newBuilder().setRegion("eu").build());
        });
    }

    @Test
    void anOrdinaryPublicationPassesARunningTrialUnlessItUsesItsValues() {
        copy.apps().forEach(app -> app.report(false));
        long id = home.release(us.config(), Map.of("pay/a", "tax: 2", "local/x", "fine: 1\nrisky: 1"), stages(1));
        home.await(
                us.config(),
                id,
                release -> release.getRegionsList().stream()
                        .anyMatch(region -> region.getStatus().contains("is not healthy")));

        us.publish("pay/password", "p: 2");
        TestCluster.await("the publication", () -> eu.entries().containsKey("pay/password"));
        assertThat(eu.entries()).containsEntry("pay/a", "fee: 1");

        us.publish("pay/password", "p: ${pay/a:tax}");
        copy.apps().forEach(app -> app.report(true));
        TestCluster.await(
                "the user of the release", () -> eu.entry("pay/password").getVersion() == 2);
        assertThat(eu.entries()).containsEntry("pay/a", "tax: 2");
    }

    @Test
    void aRollbackAtHomeEndsTheTrialInTheCopy() {
        copy.apps().forEach(app -> app.report(false));
        long id = home.release(us.config(), Map.of("pay/a", "fee: 2", "local/x", "fine: 1\nrisky: 1"), stages(1));
        home.await(
                us.config(),
                id,
                release -> release.getRegionsList().stream()
                        .anyMatch(region -> region.getStatus().contains("is not healthy")));

        us.publish("pay/a", "fee: 1 # again");

        eu.awaitCurrent(us);
        TestCluster.await("the newer version", () -> eu.entry("pay/a").getVersion() == 3);
        assertThat(copy.reachedBy("fee: 2")).hasSize(1);
        home.await(us.config(), id, release -> release.getRegions(0).getState() == State.STATE_ABORTED);
    }

    @Test
    void anOperatorCanAcceptAReleaseThatHasFailedInTheCopy() {
        release("fee: ${local/x:risky}", "b: 1");

        eu.regions()
                .setLink(Region.link("us")
                        .setAccept(true)
                        .addNamespaces(eu.namespace)
                        .build());

        eu.awaitCurrent(us);
        assertThat(eu.entry("pay/a").getVersion()).isEqualTo(2);
    }
}
