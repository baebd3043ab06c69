package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static dev.store.server.regions.Region.services;
import static dev.store.server.regions.Region.yaml;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionsGrpc;
import dev.store.api.v1.RemoveLinkRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.ConfigMessages;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests links while a region restarts, loses its leader, is rebuilt, or renews its credentials. */
@Order(1) // Its long waits would otherwise come last.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class LinkFailuresTest {

    @TempDir
    Path directory;

    private Region region(String name, int size) throws IOException {
        return new Region(directory.resolve(name), name, size, Map.of());
    }

    private static void fillAndImport(Region source, Region target) {
        source.register("pay", "1", "10.2.0.1");
        source.publish("shared/a", "a: 1");
        target.linkTo(source);
        target.importFrom(source, services("pay").addGroups("shared"));
    }

    private static void assertCopyIsWhole(Region source, Region target) {
        assertThat(target.copied(source, "pay")).containsExactly("10.2.0.1");
        assertThat(target.entries()).isEqualTo(Map.of("shared/a", "a: 1"));
    }

    /** hashicorp/consul-replicate#82; istio/istio#32102, Netflix/eureka#158 */
    @Test
    void aRegionRestartsWithItsCopiesAndItsFailoverWhileTheSourceIsDown() throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1)) {
            fillAndImport(us, eu);
            eu.policy("pay", ServicePolicy.newBuilder().addFailover("us"));
            eu.awaitCalled("pay", "10.2.0.1");

            us.cluster.node(0).stop();
            eu.cluster.node(0).stop();
            eu.cluster.restart(eu.cluster.node(0));
            eu.cluster.awaitReady();
            eu.awaitError(us, "cannot be read");

            assertCopyIsWhole(us, eu);
            assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.2.0.1");
            assertThat(eu.imported(us).getServices().getState()).isNotEqualTo(CopyStatus.State.STATE_FRESH);

            us.cluster.restart(us.cluster.node(0));
            eu.awaitCurrent(us);
            assertCopyIsWhole(us, eu);
            assertThat(eu.entry("shared/a").getVersion()).isEqualTo(1);
        }
    }

    @Test
    void aRebuiltSourceChangesNothingUntilAnOperatorAcceptsIt() throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1);
                Region rebuilt = new Region(directory.resolve("rebuilt"), "us", 1, Map.of())) {
            fillAndImport(us, eu);
            eu.namespace = "later";
            eu.importFrom(us, groups("shared"));
            eu.namespace = "default";
            rebuilt.publish("shared/b", "b: 1");

            us.door.redirect(rebuilt.port());
            us.door.drop();
            eu.awaitError(us, "was restored or rebuilt");
            refused(ErrorCode.LINK_FAILED, () -> eu.linkTo(us));
            refused(ErrorCode.LINK_FAILED, () -> eu.importFrom(us, groups("more")));
            SetLinkResponse plan =
                    eu.regions().setLink(Region.link("us").setDryRun(true).build());
            assertThat(plan.getDifferences().getDeletedList()).containsExactly("default: shared/a");
            assertThat(plan.getDifferences().getEmptiedServices()).isOne();
            refused(
                    ErrorCode.REGION_NOT_FOUND,
                    () -> eu.regions()
                            .setLink(Region.link("us")
                                    .setAccept(true)
                                    .addNamespaces("typo")
                                    .build()));
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> eu.regions()
                            .setLink(Region.link("us").addNamespaces("default").build()));
            assertCopyIsWhole(us, eu);

            eu.regions()
                    .setLink(Region.link("us")
                            .setAccept(true)
                            .addNamespaces("default")
                            .build());
            eu.awaitCurrent(us);
            assertThat(eu.entries()).isEqualTo(Map.of("shared/b", "b: 1"));
            assertThat(eu.copied(us, "pay")).isEmpty();
            eu.namespace = "later";
            eu.awaitError(us, "has lost writes");
        }
    }

    @Test
    void aSourceOnAnOldDiskStaysRefusedAlthoughItsRevisionsHaveCaughtUp() throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1)) {
            fillAndImport(us, eu);
            us.cluster.node(0).stop();
            try (TestCluster old = us.cluster.copy(directory.resolve("old"))) {
                old.restart(old.node(0));
                old.awaitReady();
                us.cluster.restart(us.cluster.node(0));
                us.cluster.awaitReady();
                var config = ConfigGrpc.newBlockingStub(old.leader().channel());
                us.publish("shared/a", "a: lost");
                config.publish(us.publication(yaml("shared/a", "a: other")).build());
                eu.awaitCurrent(us);
                assertThat(old.node(0).revision()).isEqualTo(us.cluster.node(0).revision());

                us.door.redirect(
                        HostAndPort.fromString(old.node(0).clientEndpoint()).getPort());
                us.door.drop();
                eu.awaitError(us, "has lost writes");
                config.publish(us.publication(yaml("shared/a", "a: newer")).build());
                long age = eu.imported(us).getConfiguration().getAgeMs();
                await(
                        "the next attempt",
                        () -> eu.imported(us).getConfiguration().getAgeMs() > age + 3_000);

                assertThat(eu.entries()).containsEntry("shared/a", "a: lost");
                refused(ErrorCode.LINK_FAILED, () -> eu.importFrom(us, groups("more")));
                eu.regions().setLink(Region.link("us").setAccept(true).build());
                eu.awaitCurrent(us);
                assertThat(eu.entries()).containsEntry("shared/a", "a: newer");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "deleted again", "published further"})
    void aSourceOnAnOldDiskIsRefusedIfItIsFirstSeenWithHigherRevisions(String entry) throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1)) {
            us.publish("shared/a", "a: 1");
            us.delete("shared/a");
            us.cluster.node(0).stop();
            try (TestCluster old = us.cluster.copy(directory.resolve("old"))) {
                old.restart(old.node(0));
                old.awaitReady();
                us.cluster.restart(us.cluster.node(0));
                us.cluster.awaitReady();
                us.publish("shared/a", "a: lost");
                eu.linkTo(us);
                eu.importFrom(us, groups("shared"));
                var config = ConfigGrpc.newBlockingStub(old.leader().channel());
                for (int i = 0; i < 10; i++) {
                    config.publish(
                            us.publication(yaml(i < 8 || entry.equals("deleted") ? "other/a" : "shared/a", "a: " + i))
                                    .build());
                }
                if (entry.equals("deleted again")) {
                    config.delete(ConfigDeleteRequest.newBuilder()
                            .addDeletions(ConfigDeletion.newBuilder().setKey(ConfigMessages.key("shared/a")))
                            .build());
                }

                us.door.redirect(
                        HostAndPort.fromString(old.node(0).clientEndpoint()).getPort());
                us.door.drop();

                eu.awaitError(us, "has lost writes");
                assertThat(eu.entries()).containsEntry("shared/a", "a: lost");
            }
        }
    }

    @Test
    void aLinkThatBreaksAgainAndAgainGoesOnWhereItStopped() throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1)) {
            for (int i = 0; i < 30; i++) {
                us.publish("shared/e" + i, "v: " + "x".repeat(100_000));
            }
            eu.linkTo(us);
            us.door.cutAfter(1_500_000);

            eu.importFrom(us, groups("shared"));

            assertThat(eu.entries()).hasSize(30);
            assertThat(us.door.accepted()).isGreaterThan(3);
        }
    }

    /** hashicorp/consul#22868 */
    @Test
    void aNewLeaderGoesOnAndAConnectedButSilentLinkAges() throws IOException {
        try (Region eu = region("eu", 3);
                Region us = region("us", 1)) {
            fillAndImport(us, eu);

            eu.cluster.handLeadershipTo(eu.cluster.follower());
            us.publish("shared/a", "a: 2");
            eu.awaitCurrent(us);
            assertThat(eu.entry("shared/a").getVersion()).isEqualTo(2);

            us.door.hang(true);
            var atFollower = RegionsGrpc.newBlockingStub(eu.cluster.follower().channel());
            await(
                    "an age that idle links never have",
                    () -> atFollower
                                    .status(RegionStatusRequest.getDefaultInstance())
                                    .getImports(0)
                                    .getServices()
                                    .getAgeMs()
                            > 6_000);
            eu.publish("local/a", "a: 1");
            us.door.hang(false);

            refused(
                    ErrorCode.LINK_FAILED,
                    () -> eu.regions()
                            .removeLink(RemoveLinkRequest.newBuilder()
                                    .setRegion("us")
                                    .build()));
            RemoveLinkRequest dryRun = RemoveLinkRequest.newBuilder()
                    .setRegion("us")
                    .setDryRun(true)
                    .build();
            refused(ErrorCode.LINK_FAILED, () -> eu.regions().removeLink(dryRun));
            eu.detach(us, groups("shared"));
            eu.regions().removeLink(dryRun);
            assertThat(eu.regions()
                            .status(RegionStatusRequest.getDefaultInstance())
                            .getImportsList())
                    .hasSize(1);
            eu.regions()
                    .removeLink(RemoveLinkRequest.newBuilder().setRegion("us").build());
            await("the removal of the copy", () -> catchThrowable(() -> eu.copied(us, "pay")) != null);
            assertThat(eu.entries()).containsOnlyKeys("shared/a", "local/a");
        }
    }

    /** istio/istio#61043 and #60612 */
    @Test
    void aNarrowRoleCopiesSecretsOnRequestAndItsTokenIsRenewedWithoutALoss() throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        Path credential = Files.createDirectories(directory.resolve("links/us"));
        Files.copy(directory.resolve("ca.crt"), credential.resolve("ca.pem"));
        Files.writeString(credential.resolve("token"), TestAccessControl.secret("first"));
        Map<String, String> source = ca.settings("node", "accept");
        source.put("secrets.key-file", masterKey("us"));
        Map<String, String> target = Map.of(
                "cluster.link-credentials", directory.resolve("links").toString(), "secrets.key-file", masterKey("eu"));
        try (Region eu = new Region(directory.resolve("eu"), "eu", 1, target);
                Region us = new Region(directory.resolve("us"), "us", 1, source)) {
            us.access = TestAccessControl.enforce(us.cluster.node(0))
                    .role(
                            "link",
                            read(AccessKind.ACCESS_KIND_SERVICES, "pay"),
                            read(AccessKind.ACCESS_KIND_CONFIGURATION, "shared/"))
                    .token("first", "link");
            eu.access = TestAccessControl.enforce(eu.cluster.node(0));
            us.register("pay", "1", "10.2.0.1");
            us.config()
                    .publish(us.publication(
                                    yaml("shared/a", "a: 1"),
                                    yaml("shared/db", "password: hunter2").setSecret(true))
                            .build());
            SetLinkRequest.Builder link = Region.link("us", us.door.endpoint());
            link.getLinkBuilder().setCredential("us").setServerName("n1.member.store");
            eu.regions().setLink(link.build());

            assertThat(refused(ErrorCode.LINK_FAILED, () -> eu.importFrom(us, services("*"))))
                    .hasMessageContaining("does not cover");
            eu.importFrom(us, services("pay*").addGroups("shared"));
            refused(
                    ErrorCode.LINK_FAILED,
                    () -> eu.importFrom(us, groups("shared").addSecretGroups("shared")));

            us.access.revoke("first");
            assertRefusalIsReported(us, eu, credential.resolve("token"));

            Grant reveal = read(AccessKind.ACCESS_KIND_CONFIGURATION, "shared/").toBuilder()
                    .addActions(AccessAction.ACCESS_ACTION_REVEAL)
                    .build();
            us.access.role("secrets", reveal).token("second", "link", "secrets");
            Files.delete(credential.resolve("token"));
            eu.awaitError(us, "neither token nor cert.pem");
            Files.writeString(credential.resolve("token"), TestAccessControl.secret("second"));
            eu.awaitCurrent(us);
            eu.importFrom(us, groups("shared").addSecretGroups("shared"));

            assertThat(eu.entry("shared/db").getSecret()).isTrue();
            assertThat(eu.entry("shared/db").getContent().toStringUtf8()).isEqualTo("password: hunter2");

            assertSecretsNeedEnforcement(us, eu);
            assertSecretIsNotDroppedByAccident(us, eu);
            assertStatusHidesUnreadableServices(eu);
            assertExpiryIsAnnounced(us, eu, credential.resolve("token"));
        }
        assertSecretIsEncrypted();
    }

    private static void assertRefusalIsReported(Region us, Region eu, Path token) throws IOException {
        eu.awaitError(us, "refuses the link's credential");
        // A changed file is checked at once.
        Files.writeString(token, TestAccessControl.secret("first"));
        awaitProblem(eu, "has a credential that the source refuses");
        assertCopyIsWhole(us, eu);
    }

    private static void assertExpiryIsAnnounced(Region us, Region eu, Path token) throws IOException {
        String expiring = AccessGrpc.newBlockingStub(us.channel())
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("third")
                        .addRoles("link")
                        .setTtlMs(3_600_000)
                        .build())
                .getSecret();
        Files.writeString(token, expiring);
        awaitProblem(eu, "has a credential that expires at");
    }

    @Test
    void eachMemberChecksItsOwnRoleAndCa() throws IOException {
        TestCa ca = new TestCa(directory, "ca");
        ca.write("node", "CN=node", List.of("n1.member.store"));
        Path credential = Files.createDirectories(directory.resolve("links/us"));
        Files.copy(directory.resolve("ca.crt"), credential.resolve("ca.pem"));
        Files.writeString(credential.resolve("token"), TestAccessControl.secret("first"));
        Map<String, String> target =
                Map.of("cluster.link-credentials", directory.resolve("links").toString());
        try (Region eu = new Region(directory.resolve("eu"), "eu", 1, target);
                Region us = new Region(directory.resolve("us"), "us", 1, ca.settings("node", "accept"))) {
            us.access = TestAccessControl.enforce(us.cluster.node(0))
                    .role("link", read(AccessKind.ACCESS_KIND_SERVICES, "pay"))
                    .token("first", "link");
            SetLinkRequest.Builder link = Region.link("us", us.door.endpoint());
            link.getLinkBuilder().setCredential("us").setServerName("n1.member.store");
            eu.regions().setLink(link.build());
            eu.importFrom(us, services("pay"));

            us.access
                    .role("other", read(AccessKind.ACCESS_KIND_SERVICES, "other"))
                    .token("second", "other");
            Files.writeString(credential.resolve("token"), TestAccessControl.secret("second"));
            awaitProblem(eu, "has a credential that the source refuses");

            Files.writeString(
                    credential.resolve("ca.pem"),
                    new TestCa(directory, "other").ca().getCertificatePEM());

            awaitProblem(eu, "fails the TLS handshake with its source: its certificate is not signed by a trusted CA");
        }
    }

    private static void awaitProblem(Region region, String text) {
        await(
                text,
                () ->
                        MaintenanceGrpc.newBlockingStub(region.channel())
                                .status(StatusRequest.getDefaultInstance())
                                .getProblemsList()
                                .stream()
                                .anyMatch(problem -> problem.contains(text)));
    }

    private static void assertSecretsNeedEnforcement(Region us, Region eu) {
        AccessGrpc.newBlockingStub(eu.channel())
                .setAccessMode(SetAccessModeRequest.newBuilder()
                        .setMode(AccessMode.ACCESS_MODE_OFF)
                        .build());
        eu.awaitError(us, "no longer enforces access control");
        Objects.requireNonNull(eu.access).enforce();
        eu.awaitCurrent(us);
    }

    private static void assertSecretIsNotDroppedByAccident(Region us, Region eu) {
        eu.detach(us, groups("shared"));
        RegionImportRequest withoutSecrets =
                eu.importRequest(us, groups("shared")).setReplace(true).build();
        assertThat(refused(ErrorCode.LINK_FAILED, () -> eu.regions().import_(withoutSecrets)))
                .hasMessageContaining("--secrets");
    }

    private static void assertStatusHidesUnreadableServices(Region eu) {
        eu.policy("pay", ServicePolicy.newBuilder().addFailover("service:private"));
        TestAccessControl access = Objects.requireNonNull(eu.access);
        access.role(
                        "monitor",
                        read(AccessKind.ACCESS_KIND_CLUSTER, "").toBuilder()
                                .clearNamespace()
                                .clearNames()
                                .build())
                .token("monitor", "monitor");
        assertThat(RegionsGrpc.newBlockingStub(access.as("monitor"))
                        .status(RegionStatusRequest.getDefaultInstance())
                        .getFailoversList())
                .singleElement()
                .asString()
                .doesNotContain("pay", "private");
    }

    private void assertSecretIsEncrypted() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("eu"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("hunter2"))
                        .as("%s", file)
                        .isFalse();
            }
        }
    }

    private String masterKey(String name) throws IOException {
        Path file = directory.resolve(name + ".key");
        var _ = MasterKeyFile.add(file);
        return file.toString();
    }

    private static Grant read(AccessKind kind, String prefix) {
        return Grant.newBuilder()
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setKind(kind)
                .setNamespace("default")
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    @Test
    void aSlowLinkCarriesALargeChangeWithoutStartingAgain() throws IOException {
        try (Region eu = region("eu", 1);
                Region us = region("us", 1)) {
            fillAndImport(us, eu);
            byte[] noise = new byte[150_000];
            new Random(1).nextBytes(noise);
            String large = "a: " + HexFormat.of().formatHex(noise);
            int connections = us.door.accepted();
            us.door.limitBandwidth(30_000);

            us.publish("shared/a", large);

            eu.awaitCurrent(us);
            assertThat(eu.entry("shared/a").getContent().size()).isEqualTo(large.length());
            assertThat(us.door.accepted()).isEqualTo(connections);
        }
    }
}
