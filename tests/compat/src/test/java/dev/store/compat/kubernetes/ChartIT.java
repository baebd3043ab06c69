package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Installs the Helm chart with all options on a real API server, and runs its pods as plain processes. */
class ChartIT {
    private static final String PUT = "{\"put\": {\"key\": \"YQ==\", \"value\": \"YQ==\"}}";
    private static final String GET = "{\"key\": \"YQ==\"}";

    private static ControlPlane plane;
    private static ChartRelease release;
    private static String metricsBeforeTheFirstElection;

    @BeforeAll
    static void install() throws IOException {
        plane = ControlPlane.shared();
        defineMonitoringKind("ServiceMonitor", "servicemonitors");
        defineMonitoringKind("PrometheusRule", "prometheusrules");
        release = new ChartRelease();
        String rule = "{\"subject\": \"system:serviceaccount:%s:web\", \"roles\": [\"reader\"]}"
                .formatted(release.namespace());
        release.deploy(
                Helm.ALL_OPTIONS,
                "--set=sync.watchNamespace=" + release.namespace(),
                "--set-json=serviceAccountTokens.rules=[" + rule + "]");
        ContainerProcess first = release.startMember(0);
        first.awaitProbe("startupProbe");
        first.awaitProbe("livenessProbe");
        metricsBeforeTheFirstElection = first.request("/metrics");
        release.startMember(1);
        release.startMember(2);
        awaitReady();
        release.asRoot(0, "store put greeting hello");
    }

    @AfterAll
    static void stop() {
        release.close();
    }

    @Test
    void clusterIsSecuredFromItsFirstRequest() {
        // Without access control, a member serves its metrics even before it has any state.
        assertThat(metricsBeforeTheFirstElection).doesNotContain("store_raft").doesNotEndWith("HTTP 200");
        assertThat(call("kv/put", PUT, "Accept: */*")).containsPattern("HTTP 40[13]$");
        assertThat(release.asRoot(0, "store access mode")).contains("enforce");
        assertThat(release.member(0)
                        .exec("curl -s --noproxy '*' http://"
                                + release.member(0).address() + ":7400/livez"))
                .contains("TLS");
    }

    @Test
    void podsThatDoNotExistYetCauseNoStackTraces() {
        assertThat(release.member(0).log()).doesNotContain("at io.grpc.internal.DnsNameResolver");
    }

    @Test
    void serviceAccountTokenHasTheRolesOfItsRule() {
        String web = bearer("web", "store");

        assertThat(call("kv/get", GET, web)).endsWith("HTTP 200");
        assertThat(call("kv/put", PUT, web))
                .contains("idp:k8s:system:serviceaccount:")
                .endsWith("HTTP 403");
        assertThat(call("kv/get", GET, bearer("other", "store"))).endsWith("HTTP 403");
        assertThat(call("kv/get", GET, bearer("web", "another-audience"))).endsWith("HTTP 401");
    }

    @Test
    void browsersMayUseOnlyTheHostOfTheIngress() {
        String host = release.read("apis/networking.k8s.io/v1", "ingresses/store")
                .at("spec")
                .list("rules")
                .get(0)
                .text("host");
        String web = bearer("web", "store");

        assertThat(call("kv/get", GET, web, "Host: " + host, "Origin: https://" + host))
                .endsWith("HTTP 200");
        assertThat(call("kv/get", GET, web, "Host: other.example", "Origin: https://other.example"))
                .contains("http.allowed-hosts");
    }

    @Test
    void podsReturnAtANewAddressAndWithAnEmptyVolume() throws IOException {
        release.loseVolume(2);
        release.startMember(2).awaitProbe("readinessProbe");
        release.member(0).awaitSuccess("members=$(store member list); [[ $members != *replacement* ]]");

        release.member(1).stop();
        // This write needs the vote of the member that was empty.
        assertThat(release.asRoot(0, "store put missed yes; store member list"))
                .contains("store-0", "store-1", "store-2");
        release.startMember(1);
        awaitReady();

        for (int ordinal : List.of(1, 2)) {
            assertThat(release.asRoot(
                            0,
                            "export STORE_TOKEN=%s STORE_ENDPOINTS=%s:7400; store get greeting; store get missed"
                                    .formatted(
                                            plane.token(release.namespace(), "web", "store"),
                                            release.host("store-" + ordinal))))
                    .contains("hello", "yes");
            assertThat(release.member(ordinal).log()).doesNotContain("created the first administrator");
        }
    }

    @Test
    void disruptionBudgetAllowsOneEviction() {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            plane.kubelet().start(release.namespace(), "store-" + ordinal, "10.34.0." + (ordinal + 1), "a");
        }

        Manifest status = Await.value(
                Await.TIMEOUT,
                "three healthy pods",
                () -> Optional.of(release.read("apis/policy/v1", "poddisruptionbudgets/store")
                                .at("status"))
                        .filter(budget -> budget.text("currentHealthy").equals("3")));
        assertThat(status.text("disruptionsAllowed")).isEqualTo("1");
    }

    @Test
    void backupSavesASnapshotToItsClaim() throws IOException {
        assertThat(release.backUp()).hasExtension("snapshot").isNotEmptyFile();
    }

    @Test
    void syncWorksWithTheRolesOfTheChart() throws IOException {
        plane.api().create(release.path("api/v1", "services"), """
                {"metadata": {"name": "web", "labels": {"store.dev/sync": "to-store"}, "annotations": {"store.dev/service": "web"}},
                 "spec": {"ports": [{"name": "http", "port": 80}]}}""");
        plane.api().create(release.path("apis/discovery.k8s.io/v1", "endpointslices"), """
                {"metadata": {"name": "web", "labels": {"kubernetes.io/service-name": "web"}}, "addressType": "IPv4",
                 "ports": [{"name": "http", "port": 8080}], "endpoints": [{"addresses": ["10.34.1.1"]}]}""");
        plane.api().create(release.path("api/v1", "configmaps"), """
                {"metadata": {"name": "in", "labels": {"store.dev/sync": "to-store"}, "annotations": {"store.dev/group": "shop"}},
                 "data": {"color": "blue"}}""");
        plane.api().create(release.path("api/v1", "configmaps"), """
                {"metadata": {"name": "out", "labels": {"store.dev/sync": "from-store"}, "annotations": {"store.dev/group": "team-a"}}}""");

        // As in a cluster, the sync starts before its role exists.
        try (ContainerProcess sync = release.startTemplate(
                "sync", release.read("apis/apps/v1", "deployments/store-sync").at("spec.template"))) {
            release.asRoot(0, "store service register payments 10.34.2.1:8080; store config publish team-a/size large");
            sync.awaitProbe("livenessProbe");
            release.startTemplate(
                            "setup",
                            release.read("apis/batch/v1", "jobs")
                                    .list("items")
                                    .get(0)
                                    .at("spec.template"))
                    .awaitCompletion();

            sync.awaitProbe("readinessProbe");
            awaitText(release.path("apis/discovery.k8s.io/v1", "endpointslices"), "10.34.2.1");
            awaitText(release.path("api/v1", "configmaps/out"), "large");
            sync.awaitSuccess("store service resolve web | grep 10.34.1.1; store config get shop/color | grep blue");
            assertThat(sync.tryExec("store get greeting").exitCode()).isEqualTo(7);
        }
    }

    @Test
    void apiServerAcceptsTheRemainingVariants() throws IOException {
        try (ChartRelease other = new ChartRelease()) {
            other.deploy(
                    Helm.ALL_OPTIONS,
                    "--set=networkPolicy.enabled=true,networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8,podLabels.team=a,"
                            + "service.loadBalancerSourceRanges={10.0.0.0/8},sync.extraEnv[0].name=TZ,sync.watchNodes=true,"
                            + "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=rack",
                    "--set=sync.toIstio={*},spreadOverNodes=preferred,service.type=LoadBalancer,"
                            + "image.pullSecrets={registry},storage.className=fast,nodeSelector.disk=ssd,tolerations[0].operator=Exists,"
                            + "podAnnotations.team=a,alerts.labels.team=a,serviceMonitor.labels.team=a,ingress.className=nginx,"
                            + "ingress.tlsSecretName=console,extraEnv[0].name=TZ,extraEnv[0].value=UTC,extraVolumes[0].name=more,"
                            + "extraVolumeMounts[0].name=more,extraVolumeMounts[0].mountPath=/more,settings.http.allowed-hosts={ops.example}");

            awaitText(other.path("api/v1", "pods"), "\"store-2\"");
            awaitText("/apis/rbac.authorization.k8s.io/v1/clusterroles", "store-sync." + other.namespace());
            assertThat(other.read("api/v1", "configmaps/store").json().toString())
                    .contains("ops.example", "console.example");
        }
    }

    @Test
    void syncRunsAloneAgainstAnExternalStore() throws IOException {
        try (ChartRelease alone = new ChartRelease()) {
            String token = release.asRoot(0, "store token create west --role administrator 2>/dev/null");
            alone.connectTo(release, token);
            alone.deploy("--set=members.enabled=false,externalStore.endpoints={" + release.host("store-0") + ":7400},"
                    + "externalStore.tokenSecretName=external,tls.secretName=external,"
                    + "sync.enabled=true,sync.clusterName=west,sync.watchNamespace=" + alone.namespace());

            assertThat(alone.read("apis/apps/v1", "statefulsets").list("items")).isEmpty();
            assertThat(alone.read("apis/batch/v1", "jobs").list("items")).isEmpty();
            alone.startTemplate(
                            "sync",
                            alone.read("apis/apps/v1", "deployments/store-sync").at("spec.template"))
                    .awaitProbe("readinessProbe");
        }
    }

    private static void awaitReady() {
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            release.member(ordinal).awaitProbe("readinessProbe");
        }
    }

    private static void awaitText(String path, String text) {
        Await.until(
                Await.TIMEOUT,
                text + " in " + path,
                () -> plane.api().get(path).body().contains(text));
    }

    private static String bearer(String serviceAccount, String audience) {
        return "Authorization: Bearer " + plane.token(release.namespace(), serviceAccount, audience);
    }

    /** Calls the JSON API. Retries while the member has no leader, or has not loaded the API server's keys. */
    private static String call(String method, String body, String... headers) {
        List<String> flags = new ArrayList<>(List.of("-H", "Content-Type: application/json", "-d", body));
        Stream.of(headers).forEach(header -> flags.addAll(List.of("-H", header)));
        return Await.value(
                Await.TIMEOUT,
                method,
                () -> Optional.of(release.member(0).request("/api/v1/" + method, flags.toArray(String[]::new)))
                        .filter(response -> !response.endsWith("HTTP 503")));
    }

    /** Defines a kind of the Prometheus Operator, without its schema. */
    private static void defineMonitoringKind(String kind, String plural) {
        plane.api().create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {"metadata": {"name": "%2$s.monitoring.coreos.com"},
                 "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": "%1$s", "plural": "%2$s"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
                """.formatted(kind, plural));
        awaitText("/apis/monitoring.coreos.com/v1", plural);
    }
}
