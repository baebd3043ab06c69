package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.Grant;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.HomeProblem;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.RegionExchangeRequest;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionsGrpc;
import dev.store.server.discovery.regions.GroupHomes;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.TestAccessControl;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a group has one home after a detach, and that both regions say how to reconcile. */
@Tag("slow")
class MovedHomesTest extends TwoRegions {
    private static List<String> problems(Region region) {
        return region.status().getHomeProblemsList().stream()
                .filter(one -> one.getNamespace().equals(region.namespace)
                        || one.getGroup().isEmpty())
                .map(HomeProblem::getText)
                .toList();
    }

    private static void awaitProblem(Region region, String text) {
        await(text + " in " + region.name, () -> problems(region).toString().contains(text));
    }

    private static void awaitReconciled(Region... regions) {
        await(
                "one home",
                () -> Stream.of(regions).allMatch(region -> problems(region).isEmpty()));
    }

    private static void awaitReadOnly(Region region, Region home) {
        awaitProblem(region, "is read-only here, because its home moved to region " + home.name);
        assertThat(refused(ErrorCode.READ_ONLY_COPY, () -> region.publish("shared/fee", "fee: 14")))
                .hasMessageContaining(
                        "store region import " + home.name + " -n " + region.namespace + " --group shared --replace");
    }

    private static void follow(Region region, Region home) {
        region.regions()
                .import_(region.importRequest(home, groups("shared"))
                        .setReplace(true)
                        .build());
        region.awaitCurrent(home);
    }

    @BeforeEach
    void copyFromUs() {
        us.publish("shared/fee", "fee: 12");
        eu.importFrom(us, groups("shared"));
    }

    @Test
    void aReturnedHomeRefusesWritesUntilItCopiesAndTheHomeCanMoveBack() {
        for (Region region : List.of(eu, us)) {
            region.door.refuse(true);
            region.door.drop();
        }
        try {
            eu.detach(us, groups("shared"));
            eu.publish("shared/fee", "fee: 20");
            assertThat(problems(eu))
                    .singleElement()
                    .asString()
                    .contains("region us has not confirmed that, and may still accept writes");
            // One direction is enough.
            eu.door.refuse(false);
            awaitReadOnly(us, eu);
        } finally {
            eu.door.refuse(false);
            us.door.refuse(false);
        }
        awaitProblem(eu, "region us has confirmed that it refuses writes");
        us.publish("other/a", "a: 1");

        follow(us, eu);
        awaitReconciled(eu, us);
        assertThat(us.entries()).containsEntry("shared/fee", "fee: 20");

        us.detach(eu, groups("shared"));
        us.publish("shared/fee", "fee: 21");
        awaitReadOnly(eu, us);
    }

    @Test
    void theNewHomeGivesTheGroupBackOrTheOldOneTakesIt() {
        eu.detach(us, groups("shared"));
        awaitReadOnly(us, eu);
        follow(eu, us);
        awaitReconciled(eu, us);
        us.publish("shared/fee", "fee: 13");

        eu.detach(us, groups("shared"));
        awaitReadOnly(us, eu);
        us.detach(eu, groups("shared"));
        us.publish("shared/fee", "fee: 15");
        awaitReadOnly(eu, us);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at once", "by the new home", "by the former home"})
    void aSplitLeavesBothGroupsWritable(String when) {
        eu.detach(us, groups("shared"), when.equals("at once"));
        if (!when.equals("at once")) {
            awaitReadOnly(us, eu);
            boolean former = when.equals("by the former home");
            (former ? us : eu).detach(former ? eu : us, groups("shared"), /* split= */ true);
        }
        awaitReconciled(eu, us);
        eu.publish("shared/fee", "fee: 1");
        us.publish("shared/fee", "fee: 2");
        assertThat(List.of(eu.entries(), us.entries()))
                .containsExactly(Map.of("shared/fee", "fee: 1"), Map.of("shared/fee", "fee: 2"));
    }

    @Test
    void aFormerHomeCanAbortItsCanaryButNotPromoteIt() {
        us.config()
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setDraft(Region.yaml("shared/fee", "fee: 13"))
                        .setRule(ConfigGrayRule.newBuilder().setPercent(1))
                        .build());
        eu.detach(us, groups("shared"));
        awaitReadOnly(us, eu);
        ConfigEndGrayRequest end = ConfigEndGrayRequest.newBuilder()
                .setNamespace(us.namespace)
                .setKey(ConfigMessages.key("shared/fee"))
                .build();
        refused(ErrorCode.READ_ONLY_COPY, () -> us.config().promoteGray(end));
        us.config().abortGray(end);
        follow(us, eu);
    }

    @Test
    void aThirdRegionLearnsOfTheMoveAndItsDetachMakesNoSecondHome(@TempDir Path directory) throws IOException {
        try (Region ap = new Region(directory, "ap", 1, Map.of())) {
            ap.namespace = us.namespace;
            ap.linkTo(us);
            ap.linkTo(eu);
            ap.importFrom(us, groups("shared"));
            eu.detach(us, groups("shared"));
            awaitProblem(ap, "is copied from region us, but its home moved to region eu");
            ap.detach(us, groups("shared"));
            awaitReadOnly(ap, eu);
            follow(ap, eu);
            awaitReconciled(ap);
            eu.publish("shared/fee", "fee: 20");
        }
    }

    @Test
    void theHomeShowsWhichRegionsCopyItAndSinceWhenItKnowsNothing() {
        Supplier<Optional<CopyStatus>> seen = () -> us.status().getCopyingRegionsList().stream()
                .filter(region -> region.getRegion().equals("eu"))
                .flatMap(region -> region.getImportsList().stream())
                .filter(one -> one.getNamespace().equals(us.namespace))
                .map(RegionImport::getConfiguration)
                .findAny();
        await(
                "the report",
                () -> seen.get()
                        .filter(copy -> copy.getState() == CopyStatus.State.STATE_FRESH)
                        .isPresent());
        duringOutage(() -> await(
                "an age that idle links never have",
                () -> seen.get().orElseThrow().getAgeMs() > 6_500));
        eu.detach(us, groups("shared"), /* split= */ true);
        await("the end of the import", () -> seen.get().isEmpty());
    }

    @Test
    void neitherAReaderNorARestoredCopyOfARegionCanMakeAGroupReadOnly(@TempDir Path directory) throws IOException {
        Path audit = directory.resolve("audit.log");
        try (Region home = new Region(directory, "ap", 1, Map.of("audit.file", audit.toString()))) {
            Grant read = Grant.newBuilder()
                    .addActions(AccessAction.ACCESS_ACTION_READ)
                    .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                    .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("shared/")))
                    .build();
            home.linkTo(us);
            TestAccessControl access = TestAccessControl.enforce(home.cluster.node(0));
            home.access = access;
            Stream.of("app", "link-eu", "link-us")
                    .forEach(name -> access.role(name, read).token(name, name));

            refused(ErrorCode.PERMISSION_DENIED, () -> claim(access.as("app"), "eu", "shared"));
            refused(ErrorCode.PERMISSION_DENIED, () -> claim(access.as("link-us"), "eu", "shared"));
            refused(ErrorCode.LINK_FAILED, () -> claim(access.as("link-us"), "us", "shared"));
            claim(access.as("link-eu"), "eu", "other");
            assertThat(problems(home)).isEmpty();

            await("the feature level", () -> {
                claim(access.as("link-eu"), "eu", "shared");
                return !problems(home).isEmpty();
            });
            awaitReadOnly(home, eu);
            await(
                    "the audit line",
                    () -> Assertions.linesOf(audit).stream()
                            .anyMatch(line -> line.contains("\"act\"")
                                    && line.contains("token:link-eu")
                                    && line.contains("Regions/Exchange")));
        }
    }

    private static void claim(Channel channel, String region, String group) {
        GroupHome unmoved =
                GroupHome.newBuilder().setNamespace("default").setGroup(group).build();
        RegionsGrpc.newBlockingStub(channel)
                .exchange(RegionExchangeRequest.newBuilder()
                        .setRegion(region)
                        .setSource("ap")
                        .setHistory("a drill")
                        .addHomes(GroupHomes.move(unmoved, "ap", region, 1))
                        .build());
    }

    @Test
    void aReplacementListsAnEntryThatDiffersOnlyInItsLabels() {
        us.publish("more/a", "a: 1");
        us.publish("more/same", "a: 1");
        eu.publish("more/same", "a: 1");
        eu.config()
                .publish(eu.publication(Region.yaml("more/a", "a: 1").putLabels("owner", "eu"))
                        .build());
        assertThat(eu.regions()
                        .import_(eu.importRequest(us, groups("more"))
                                .setReplace(true)
                                .setDryRun(true)
                                .build())
                        .getDifferences()
                        .getReplacedList())
                .containsExactly(eu.namespace + ": more/a");
    }
}
