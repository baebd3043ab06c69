package dev.store.server.configuration.release.staged;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static dev.store.server.testing.Fleet.stages;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDecideReleaseRequest;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigType;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.Fleet;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests staged releases on three members, with instances on all of them. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StagedReleaseTest {
    private static final Map<String, String> OLD = Map.of("pay/a", "fee: 1", "pay/gone", "x: 1");
    private static final long LONG_SOAK_MS = 600_000;

    private TestCluster cluster;
    private ConfigGrpc.ConfigBlockingStub config;
    private String namespace;
    private Fleet fleet;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(directory.resolve("master.key"), "A".repeat(43) + "=\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        cluster = TestCluster.start(directory, 3, Map.of("secrets.key-file", key.toString()));
        config = ConfigGrpc.newBlockingStub(cluster.node(0).channel());
    }

    @BeforeEach
    void startFleet() {
        namespace = "n" + UUID.randomUUID();
        fleet = new Fleet(namespace);
        // New entries without subscribers need no check.
        assertThat(fleet.awaitEnd(config, fleet.release(config, OLD, stages(LONG_SOAK_MS)))
                        .getState())
                .isEqualTo(State.STATE_RELEASED);
        cluster.nodes().forEach(node -> fleet.start(node.channel(), "pay", 2, "pay"));
    }

    @AfterEach
    void stopFleet() {
        fleet.close();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private ConfigEntry newest(String entry) {
        return config.get(ConfigGetRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(key(entry))
                        .build())
                .getEntry();
    }

    private ConfigDecideReleaseRequest.Builder decision(long id) {
        return ConfigDecideReleaseRequest.newBuilder().setNamespace(namespace).setId(id);
    }

    private void awaitAll(Map<String, String> contents) {
        TestCluster.await(
                "the contents everywhere",
                () -> fleet.apps().stream().allMatch(app -> app.states.getLast().equals(contents)));
    }

    private static Map<String, String> many(int value) {
        return IntStream.range(0, 600).boxed().collect(Collectors.toMap(i -> "pay/e" + i, i -> "v: " + value));
    }

    @Test
    void eachStageWaitsForItsGateAndEverySubscriberGetsAllChangesTogether() {
        long id = fleet.release(
                config,
                Map.of(
                        "pay/a",
                        "fee: ${pay/secret:fee}",
                        "pay/secret",
                        "fee: 2",
                        "schema pay",
                        "{\"required\": [\"fee\"]}"),
                stages(1).toBuilder().setGated(true).build());

        for (int stage = 1; stage <= 3; stage++) {
            int current = stage;
            fleet.await(config, id, release -> release.getAwaitsGate() && release.getStage() == current);
            assertThat(fleet.reachedBy("pay/secret")).hasSize(List.of(1, 3, 6).get(stage - 1));
            assertThat(newest("pay/a").getVersion()).isEqualTo(1);
            refused(
                    ErrorCode.VERSION_CONFLICT,
                    () -> config.decideRelease(
                            decision(id).setPassStage(current + 1).build()));
            config.decideRelease(decision(id).setPassStage(stage).build());
        }

        assertThat(fleet.awaitEnd(config, id).getState()).isEqualTo(State.STATE_RELEASED);
        assertThat(newest("pay/a").getComment()).isEqualTo("git abc");
        refused(ErrorCode.CONFIG_NOT_FOUND, () -> newest("pay/gone"));
        assertThat(config.listSchemas(ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .getSchemasCount())
                .isEqualTo(1);
        assertThat(fleet.apps())
                .allSatisfy(app -> assertThat(app.states).hasSize(2).first().isEqualTo(OLD));
        refused(
                ErrorCode.VERSION_CONFLICT,
                () -> config.decideRelease(decision(id).setAbort("late").build()));
    }

    @ParameterizedTest
    @CsvSource({"reject, no such fee", "crash, has disappeared", "sick, became critical"})
    void aBadReleaseReachesOneInstanceAndIsUndone(String fault, String reason) {
        long id = fleet.release(
                config, Map.of("pay/a", "fee: " + fault, "pay/new", "y: 1", "schema pay", "{}"), stages(LONG_SOAK_MS));

        ConfigRelease release = fleet.awaitEnd(config, id);

        assertThat(release.getState()).isEqualTo(State.STATE_ABORTED);
        assertThat(fleet.reachedBy(fault)).hasSize(1);
        assertThat(release.getStatus()).contains(reason, fleet.reachedBy(fault).getFirst());
        assertThat(config.listSchemas(ConfigListSchemasRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .getSchemasCount())
                .isZero();
        assertThat(config.listGrays(ConfigListGraysRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                        .getGraysList())
                .isEmpty();
        assertThat(newest("pay/gone").getVersion()).isEqualTo(1);
        if (!fault.equals("crash")) {
            awaitAll(OLD);
        }
    }

    @Test
void servicesThatShareAnEntryTryItOneFirstAndThenTheirOwnEntries() {
List.of("x", "y", "z").forEach(service -> fleet.start(cluster.node(0).channel(), service, 2, "shared", service));
Map<String, String> commit = new HashMap<>(OLD);
List.of("shared", "x", "y", "z").forEach(group -> commit.put(group + "/e", "in: " + group));
long id = fleet.release(config, commit, stages(1).toBuilder().setGated(true).build());

for (int reached : List.of(1, 3)) {
ConfigRelease round = fleet.await(config, id, release -> release.getAwaitsGate() && release.getInstancesCount() == reached);
assertThat(round.getStage()).isEqualTo(1);
assertThat(fleet.reachedBy("in: shared")).hasSize(reached);
config.decideRelease(decision(id).setPassStage(1).build());
}
assertThat(fleet.await(config, id, release -> release.getStage() > 1).getInstancesCount()).isEqualTo(6);
}

@Test
    void troubleThatAllInstancesShareHoldsTheStageUntilItIsOver() {
        long id = fleet.release(
                config,
                Map.of("pay/a", "fee: 2"),
                stages(1).toBuilder().setGated(true).build());
        fleet.await(config, id, ConfigRelease::getAwaitsGate);

        fleet.apps().forEach(app -> app.report(false));
        fleet.await(config, id, release -> release.getStatus().startsWith("held"));
        fleet.apps().forEach(app -> app.report(true));

        assertThat(fleet.await(config, id, ConfigRelease::getAwaitsGate).getStage())
                .isEqualTo(1);
        assertThat(fleet.reachedBy("fee: 2")).hasSize(1);
    }

    @Test
    void aReleaseOfSeveralTransactionsIsInvisibleUntilItsLastStepAndIsAbortedAndPromotedAsAWhole() {
        List<ConfigApplyRequest.Builder> steps = fleet.steps(config, many(1), stages(LONG_SOAK_MS));
        long id = config.apply(steps.getFirst().build()).getRelease();
        // A new plan finds the release, so that a new command can send the remaining steps.
        List<ConfigApplyRequest.Builder> again = fleet.steps(config, many(1), stages(LONG_SOAK_MS));
        assertThat(again).hasSize(3).allMatch(step -> step.getRelease().getRelease() == id);
        config.apply(again.get(1).build());
        assertThat(fleet.reachedBy("v: 1")).isEmpty();
        config.apply(again.get(2).build());
        fleet.await(config, id, release -> release.getStatus().startsWith("soaking"));

        config.decideRelease(decision(id).setAbort("no").build());
        assertThat(fleet.awaitEnd(config, id).getState()).isEqualTo(State.STATE_ABORTED);
        assertThat(fleet.awaitEnd(config, fleet.release(config, many(2), stages(1)))
                        .getState())
                .isEqualTo(State.STATE_RELEASED);

        awaitAll(many(2));
        assertThat(fleet.apps()).allSatisfy(app -> assertThat(app.states).isSubsetOf(List.of(OLD, many(1), many(2))));
    }

    @Test
    void aNewLeaderContinuesTheStageAndOtherWritersCannotTouchTheRelease() {
        long id = fleet.release(config, Map.of("pay/a", "fee: 2"), stages(LONG_SOAK_MS));
        String canary = fleet.await(config, id, release -> release.getStage() == 1)
                .getInstances(0)
                .getId();

        cluster.handLeadershipTo(cluster.follower());

        ConfigEndGrayRequest end = ConfigEndGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(key("pay/a"))
                .build();
        refused(ErrorCode.GRAY_ACTIVE, () -> config.promoteGray(end));
        refused(ErrorCode.GRAY_ACTIVE, () -> config.abortGray(end));
        refused(ErrorCode.GRAY_ACTIVE, () -> fleet.release(config, Map.of("pay/a", "fee: 3"), stages(1)));
        assertThat(refused(
                        ErrorCode.GRAY_ACTIVE,
                        () -> config.publish(
                                ConfigMessages.release(typed("pay/gone", ConfigType.CONFIG_TYPE_YAML, "x: 2"))
                                        .toBuilder()
                                        .setNamespace(namespace)
                                        .build())))
                .hasMessageContaining("release abort " + id);
        fleet.apps().stream().filter(app -> app.name.equals(canary)).forEach(app -> app.report(false));
        assertThat(fleet.awaitEnd(config, id).getStatus()).startsWith(canary + " was healthy");
    }

    @Test
    void aChangeThatNoInstanceSubscribesToIsNotReleasedUnlessThatIsAllowed() {
        Map<String, String> first = new HashMap<>(OLD);
        first.put("batch/job", "n: 1");
        fleet.awaitEnd(config, fleet.release(config, first, stages(1)));
        first.put("batch/job", "n: 2");

        assertThat(fleet.awaitEnd(config, fleet.release(config, first, stages(1)))
                        .getStatus())
                .contains("--allow unchecked");
        assertThat(newest("batch/job").getVersion()).isEqualTo(1);
        assertThat(fleet.awaitEnd(config, fleet.release(config, first, stages(1), "unchecked"))
                        .getState())
                .isEqualTo(State.STATE_RELEASED);
    }

    @Test
    void aReleaseDoesNotOverwriteASchemaThatAnotherWriterHasSetMeanwhile() {
        long id = fleet.release(config, Map.of("pay/a", "fee: 2", "schema pay", "{}"), stages(LONG_SOAK_MS));

        config.setSchema(ConfigSetSchemaRequest.newBuilder()
                .setNamespace(namespace)
                .setGroup("pay")
                .setSchema(ByteString.copyFromUtf8("{\"type\": \"object\"}"))
                .build());

        assertThat(fleet.awaitEnd(config, id).getStatus()).contains("schema of pay");
    }

    @Test
    void aMemberThatRestartsGivesEachInstanceTheSameVersionAsTheOthersDo() throws IOException {
        long id = fleet.release(config, Map.of("pay/a", "fee: 2"), stages(LONG_SOAK_MS));
        String canary = fleet.await(config, id, release -> release.getStage() == 1)
                .getInstances(0)
                .getId();

        cluster.node(2).stop();
        cluster.restart(cluster.node(2));
        cluster.awaitReady();

        ConfigGrpc.ConfigBlockingStub restarted =
                ConfigGrpc.newBlockingStub(cluster.node(2).channel());
        for (boolean resolve : List.of(false, true)) {
            ConfigGetRequest.Builder get = ConfigGetRequest.newBuilder()
                    .setNamespace(namespace)
                    .setKey(key("pay/a"))
                    .setResolve(resolve);
            assertThat(restarted
                            .get(get.setSeenBy(ConfigInstance.newBuilder().setId("other"))
                                    .build())
                            .getEntry()
                            .getVersion())
                    .isEqualTo(1);
            assertThat(restarted
                            .get(get.setSeenBy(ConfigInstance.newBuilder().setId(canary))
                                    .build())
                            .getEntry()
                            .getVersion())
                    .isEqualTo(2);
            refused(
                    ErrorCode.CONFIG_NOT_FOUND,
                    () -> restarted.get(get.setKey(key("pay/gone")).build()));
        }
    }
}
