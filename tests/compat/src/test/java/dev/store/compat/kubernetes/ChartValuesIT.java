package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand.Result;
import dev.store.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Helm chart without a cluster. */
class ChartValuesIT {
    @TempDir
    Path directory;

    @Test
    void chartPassesLintWithAndWithoutItsOptions() {
        for (String values : List.of("--set=replicas=3", Helm.ALL_OPTIONS)) {
            assertThat(ContainerProcess.succeeded(Helm.run(directory, "lint", "--strict", Helm.CHART, values)))
                    .contains("0 chart(s) failed");
        }
    }

    @Test
    void mistakesInTheValuesAreNamed() {
        Map.of(
                        "replica=5", "'replica' not allowed",
                        "backup.enable=true", "'enable' not allowed",
                        "storage.size=10GB", "/storage/size",
                        "serviceAccountTokens.rules[0].subjekt=x", "'subjekt' not allowed",
                        "replicas=2", "at least initialMembers",
                        "settings.tls.mode=off", "settings.tls.mode is set by the chart",
                        "sync.enabled=true", "sync.clusterName is not set",
                        "ingress.enabled=true", "ingress.host is not set",
                        "restore.file=a.snapshot", "restore.file needs replicas: 1",
                        "backup.enabled=true,serviceAccountTokens.enabled=false", "set serviceAccountTokens.enabled")
                .forEach(this::assertRefused);
        assertRefused("members.enabled=false", "need each other");
        assertRefused("externalStore.endpoints={a:7400}", "need each other");
        assertRefused("podLabels.app\\.kubernetes\\.io/name=x", "is set by the chart");
        assertRefused(
                "sync.enabled=true,sync.clusterName=east,sync.watchNamespace=a,sync.targetNamespace=b",
                "the same as sync.watchNamespace");
    }

    private void assertRefused(String values, String error) {
        Result result = Helm.run(directory, "template", "store", Helm.CHART, "--set=" + values);
        assertThat(result.exitCode()).as(values).isNotZero();
        assertThat(result.output()).contains(error);
    }

    private String render(String values) {
        return ContainerProcess.succeeded(Helm.run(
                directory, "template", "shop", Helm.CHART, "--namespace=prod", Helm.ALL_OPTIONS, "--set=" + values));
    }

    @Test
    void theMasterKeyIsMountedWhereTheSettingsNameIt() {
        assertThat(render("masterKey.secretName=keys"))
                .contains("key-file: /var/run/store/master-key/master.key")
                .contains("mountPath: /var/run/store/master-key,", "secretName: \"keys\"");
        assertThat(render("masterKey.secretName=")).doesNotContain("master-key");
    }

    @Test
    void theZooKeeperPortIsInBothServicesAndTheNetworkPolicy() {
        assertThat(render("settings.zookeeper.listen=0.0.0.0:2181,networkPolicy.enabled=true"))
                .containsSubsequence("{name: zookeeper, port: 2181}", "{name: zookeeper, port: 2181}")
                .contains("[{port: 7400}, {port: 2181}]");
    }

    @Test
    void usualValuesReachTheirPods() {
        assertThat(
                        render(
                                "enabled=true,fullnameOverride=registry,podLabels.a=x,backup.podAnnotations.b=x,sync.podLabels.c=x,sync.setup.podAnnotations.d=x"))
                .contains("name: registry-members")
                .doesNotContain("shop-store", "app.kubernetes.io/name: store")
                .containsOnlyOnce("\"a\": \"x\"")
                .containsOnlyOnce(" b: x")
                .containsOnlyOnce(" d: x")
                .containsSubsequence("\"c\": \"x\"", "\"c\": \"x\"");
    }

    @Test
    void onlyTheMembersAccountGetsTheRoleOfTheBackup() {
        assertThat(render("serviceAccount.annotations.role-arn=backup")).containsOnlyOnce(" role-arn: backup");
    }

    @Test
    void chosenIssuerStaysAndPublicKeysGetNoToken() {
        assertThat(render("serviceAccountTokens.issuer=https://oidc.example,serviceAccountTokens.publicKeys=true"))
                .contains("issuer: https://oidc.example")
                .doesNotContain("issuer-from", "token-file", "serviceaccount/ca.crt");
    }

    @Test
    void alertsReadOnlyTheMetricsOfTheRelease() throws IOException {
        String rendered = render("replicas=3");
        String rules = rendered.substring(rendered.indexOf("  groups:")).split("(?m)^---$", -1)[0];

        assertThat(rendered).contains("targetLabel: job, replacement: shop-store");
        assertThat(rules)
                .contains("StoreNoLeader", "StoreSyncNoLeader")
                .doesNotContainPattern(
                        "store_(?!namespace\\b)\\w++(?!\\{job=\"shop-store(-sync)?\",namespace=~\"prod\\|\")");
        assertThat(Shell.run(
                        "promtool",
                        "check",
                        "rules",
                        Files.writeString(directory.resolve("rules.yml"), rules).toString()))
                .contains("SUCCESS");
    }

    @Test
    void emptyPodsWaitForAllOtherPods() {
        assertThat(Helm.run(directory, "template", "store", Helm.CHART, "--set=replicas=5")
                        .output())
                .contains("--cluster.founding='all'")
                .containsPattern("witnesses: .store-3[^,]*:7400,store-4[^,]*:7400");
    }

    @Test
    void defaultImageHasTheVersionOfThisBuild() {
        Matcher image = Pattern.compile("image: \"localhost/store:(.*)\"")
                .matcher(Helm.run(directory, "template", "store", Helm.CHART).output());

        assertThat(image.find()).isTrue();
        assertThat(Distribution.find().layout().resolve("lib/server/store-server-" + image.group(1) + ".jar"))
                .exists();
    }
}
