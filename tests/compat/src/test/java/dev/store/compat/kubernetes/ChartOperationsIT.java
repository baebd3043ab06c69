package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the procedures of docs/operations/kubernetes.md that restart or add members. */
class ChartOperationsIT {
    @Test
    @Tag("long")
    void clusterGrowsFromThreeToFiveMembers() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            release.deploy();
            start(release, 0, 1, 2);
            release.asRoot(0, "store put greeting hello");

            scaleWithoutRestart(release, 5);
            add(release, 3);
            add(release, 4);
            release.deploy("--set=initialMembers=5");
            restart(release, 4, 3, 2, 1, 0);
            awaitVoters(release, 5);

            release.loseVolume(4);
            start(release, 4);
            awaitVoters(release, 5);
            release.member(1).close();
            release.member(2).close();
            assertThat(release.asRoot(4, "store put tolerated two; store get greeting"))
                    .endsWith("hello");
        }
    }

    @Test
    @Tag("long")
    void clusterShrinksAndSurvivesTheRestartOfAllPods() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            release.deploy("--set=replicas=4,initialMembers=4");
            start(release, 0, 1, 2, 3);

            release.asRoot(0, "store put greeting hello; store member remove store-3");
            release.deploy("--set=replicas=3,initialMembers=3");
            List.of(0, 1, 2).forEach(ordinal -> release.member(ordinal).close());
            // All pods return at new addresses at once.
            start(release, 0, 1, 2);
            awaitVoters(release, 3);
            assertThat(release.asRoot(0, "store get greeting")).isEqualTo("hello");
        }
    }

    @Test
    @Tag("long")
    void backupIsRestoredIntoANewCluster() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            String single = "--set=replicas=1,initialMembers=1,backup.enabled=true";
            release.deploy(single);
            start(release, 0);
            release.asRoot(0, "store put greeting hello");
            Path backup = release.backUp();
            release.uninstall();
            release.loseVolume(0);

            release.deploy(single, "--set=clusterName=store-2,restore.file=" + backup.getFileName());
            start(release, 0);
            release.asRoot(0, "store put later kept");
            restart(release, 0);
            release.deploy("--set=restore.file=");
            restart(release, 0);
            scaleWithoutRestart(release, 3);
            add(release, 1);
            add(release, 2);
            release.deploy("--set=initialMembers=3");
            restart(release, 2, 1, 0);

            awaitVoters(release, 3);
            assertThat(release.asRoot(2, "store get greeting; store get later")).contains("hello", "kept");
        }
    }

    @Test
    @Tag("long")
    void continuousBackupIsRestoredToARevision() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            String values = "--set=replicas=1,initialMembers=1,backup.enabled=true,"
                    + "settings.backup.target=/var/backups/store,settings.backup.interval=4s,"
                    + "extraVolumes[0].name=target,extraVolumes[0].persistentVolumeClaim.claimName=store-backup,"
                    + "extraVolumeMounts[0].name=target,extraVolumeMounts[0].mountPath=/var/backups/store";
            release.deploy(values);
            start(release, 0);
            awaitLog(release.member(0), "snapshot saved and verified");
            String put = release.asRoot(0, "store put greeting hello -o json");
            String revision = put.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1");
            release.asRoot(
                    0,
                    "store put greeting mistake; until store backup list -o json"
                            + " | jq -e '.windows[0].to_revision > " + revision + "'; do :; done");
            release.uninstall();
            release.loseVolume(0);

            release.deploy(values, "--set-string=restore.at=" + revision);
            start(release, 0);

            assertThat(release.asRoot(0, "store get greeting")).contains("hello");
        }
    }

    @Test
    void emptyPodsNeverFoundASecondCluster() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            release.deploy("--set=replicas=1,initialMembers=1");
            start(release, 0);
            release.asRoot(0, "store put greeting hello");
            release.member(0).stop();

            release.deploy("--set=replicas=3,initialMembers=3");
            awaitLog(release.startMember(1), "founds no cluster until");
            awaitLog(release.startMember(2), "founds no cluster until");
            start(release, 0);
            for (int ordinal : List.of(1, 2)) {
                awaitLog(release.member(ordinal), "the cluster already exists");
                release.member(ordinal).close();
                add(release, ordinal);
            }

            // The only founder learns from the other pods that the cluster exists.
            release.deploy("--set=initialMembers=1");
            release.loseVolume(0);
            start(release, 0);
            assertThat(release.asRoot(0, "store get greeting")).isEqualTo("hello");
        }
    }

    @Test
    void onlyFounderStartsOnceTheOtherPodsRespond() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            release.deploy("--set=replicas=2,initialMembers=1");
            awaitLog(release.startMember(0), "founds no cluster until");
            release.startMember(1);
            release.member(0).awaitProbe("readinessProbe");
        }
    }

    private static void awaitLog(ContainerProcess pod, String text) {
        Await.until(Await.TIMEOUT, text, () -> pod.log().contains(text));
    }

    @Test
    @Tag("long")
    void restartKeepsAChangedPasswordAndMode() throws IOException {
        try (ChartRelease release = new ChartRelease()) {
            release.deploy("--set=replicas=1,initialMembers=1,settings.node.insecure-network=true");
            start(release, 0);
            release.asRoot(0, "store access mode off; echo battery staple | store user passwd root --password-stdin");

            restart(release, 0);

            assertThat(
                            release.member(0)
                                    .exec(
                                            "store put open yes; echo battery staple | store login root --password-stdin; store access mode"))
                    .contains("logged in as root", "off");
            assertThat(release.member(0).log()).doesNotContain("AccessBootstrap");
        }
    }

    private static void start(ChartRelease release, int... ordinals) throws IOException {
        for (int ordinal : ordinals) {
            release.startMember(ordinal);
        }
        for (int ordinal : ordinals) {
            release.member(ordinal).awaitProbe("readinessProbe");
        }
    }

    private static void restart(ChartRelease release, int... ordinals) throws IOException {
        for (int ordinal : ordinals) {
            release.member(ordinal).stop();
            start(release, ordinal);
        }
    }

    /** After a change of the pod template, Kubernetes would restart a voter as soon as the last learner is ready. */
    private static void scaleWithoutRestart(ChartRelease release, int replicas) throws IOException {
        Manifest template = release.read("apis/apps/v1", "statefulsets/store").at("spec.template");
        release.deploy("--set=replicas=" + replicas);
        assertThat(release.read("apis/apps/v1", "statefulsets/store").at("spec.template"))
                .as("no pod restarts")
                .isEqualTo(template);
    }

    private static void add(ChartRelease release, int ordinal) throws IOException {
        String pod = "store-" + ordinal;
        ContainerProcess joining = release.startMember(ordinal);
        joining.awaitProbe("startupProbe");
        assertThat(joining.tryExec(joining.probe("readinessProbe")).exitCode()).isNotZero();
        release.asRoot(
                0, "store member add %1$s --client %2$s:7400 --raft %2$s:7401".formatted(pod, release.host(pod)));
        release.member(0).awaitSuccess("store member promote " + pod);
        joining.awaitProbe("readinessProbe");
    }

    private static void awaitVoters(ChartRelease release, int voters) {
        Await.until(
                Await.TIMEOUT,
                voters + " voters",
                () -> !release.asRoot(0, "store member list").contains("replacement")
                        && release.member(0)
                                .request("/metrics", "-u", "root:" + ChartRelease.PASSWORD)
                                .contains("\nstore_raft_voters " + voters));
    }
}
