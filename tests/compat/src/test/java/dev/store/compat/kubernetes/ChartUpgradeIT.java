package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.UpgradeLoadProcess;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Installs the previous release with its own chart, and upgrades it as docs/operations/upgrade.md says. An application with that
 * release's client and a service-account token runs throughout, and none of its calls may fail.
 */
class ChartUpgradeIT {
    private static final List<Integer> PODS = List.of(0, 1, 2);

    @AutoClose
    private final ChartRelease release = new ChartRelease();

    private final String previousCommit = "commit=" + PreviousRelease.commit().substring(0, 12);

    ChartUpgradeIT() throws IOException {}

    @Test
    void releaseOfThePreviousChartIsUpgradedPodByPodWithoutAFailedCall() throws IOException {
        install();
        try (UpgradeLoadProcess load = release.startLoad("web")) {
            load.awaitProgress(this::requireRunning);
            release.deploy("--set=image.tag=next,settings.cluster.max-feature-level=14");

            // The Deployment and the Jobs do not wait for the members, so they first meet the previous release.
            startJob().awaitCompletion();
            ContainerProcess sync = release.startTemplate(
                    "sync",
                    release.read("apis/apps/v1", "deployments/store-sync").at("spec.template"));
            sync.awaitProbe("readinessProbe");
            assertThat(release.backUp()).isNotEmptyFile();

            replace(2, load);

            // A container that crashes keeps its pod and image, but reads the new ConfigMap.
            release.member(0).close();
            release.restartContainer(0).awaitProbe("readinessProbe");
            assertThat(release.member(0).log()).contains(previousCommit, "max-feature-level");

            // This pod returns empty, and asks a member of each release whether the cluster exists.
            release.member(1).stop();
            release.loseVolume(1);
            startUpgraded(1, load);

            replace(0, load);
            load.finish();

            release.asRoot(0, "store service register payments 10.34.2.1:8080");
            String slices = release.path("apis/discovery.k8s.io/v1", "endpointslices");
            Await.until(
                    Await.TIMEOUT,
                    "the sync's export",
                    () -> ControlPlane.shared().api().get(slices).body().contains("10.34.2.1"));
        }
        assertThat(release.member(1).tryExec("store get load/leased").exitCode())
                .as("an anonymous read")
                .isEqualTo(7);
        requireRunning();
    }

    private void install() throws IOException {
        String rule = "{\"subject\": \"system:serviceaccount:%s:web\", \"roles\": [\"writer\", \"operator\"]}"
                .formatted(release.namespace());
        release.installPrevious(
                "--set-json=serviceAccountTokens.rules=[" + rule + "]",
                "--set=backup.enabled=true,sync.enabled=true,sync.clusterName=east,sync.toKubernetes={payments}",
                "--set=sync.watchNamespace=" + release.namespace());
        for (int ordinal : PODS) {
            release.startMember(ordinal);
        }
        for (int ordinal : PODS) {
            release.member(ordinal).awaitProbe("readinessProbe");
            assertThat(release.member(ordinal).log()).contains(previousCommit);
        }
        // The previous release is ready before it has an administrator, and denies every call until then.
        Await.until(
                Await.TIMEOUT,
                "the first administrator",
                () -> PODS.stream()
                        .anyMatch(
                                ordinal -> release.member(ordinal).log().contains("created the first administrator")));
    }

    /** Starts the Job that creates the sync's role. Helm has replaced it, because its image has changed. */
    private ContainerProcess startJob() throws IOException {
        Manifest job = release.read("apis/batch/v1", "jobs").list("items").stream()
                .filter(each -> each.json().toString().contains("store:next"))
                .findFirst()
                .orElseThrow();
        return release.startTemplate("setup", job.at("spec.template"));
    }

    private void replace(int ordinal, UpgradeLoadProcess load) throws IOException {
        release.member(ordinal).stop();
        startUpgraded(ordinal, load);
    }

    /** Like the StatefulSet controller, the test knows only the readiness probe. */
    private void startUpgraded(int ordinal, UpgradeLoadProcess load) throws IOException {
        release.startMember(ordinal).awaitProbe("readinessProbe");
        assertThat(release.member(ordinal).log()).contains("commit=").doesNotContain(previousCommit);
        load.awaitProgress(this::requireRunning);
    }

    private void requireRunning() {
        PODS.forEach(ordinal -> release.member(ordinal).requireRunning());
    }
}
