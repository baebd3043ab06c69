package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.store.compat.clients.KubeApiServer;
import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import dev.store.harness.UpgradeLoadProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The Helm release {@code store}, in a namespace that enforces the restricted Pod Security level. Its pods run when the test starts
 * them. Their logs and volumes are kept in {@code target/chart-*}.
 */
final class ChartRelease implements AutoCloseable {
    static final String PASSWORD = "correct horse";

    private final ControlPlane plane = ControlPlane.shared();
    private final KubeApiServer api = plane.api();
    private final String namespace = plane.createNamespace("chart");
    private final Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "chart-");
    private final Map<Integer, ContainerProcess> members = new TreeMap<>();
    private final Map<Integer, Manifest> pods = new TreeMap<>();
    private final Map<String, String> dns = new TreeMap<>(Map.of("localhost", "127.0.0.1"));
    private final List<ContainerProcess> started = new ArrayList<>();

    /** Creates the namespace and the Secrets. */
    ChartRelease() throws IOException {
        Files.copy(plane.adminKubeconfig(namespace), directory.resolve("kubeconfig"));
        api.patch(
                "/api/v1/namespaces/" + namespace,
                "{\"metadata\": {\"labels\": {\"pod-security.kubernetes.io/enforce\": \"restricted\"}}}");
        try (var store =
                new ExternalCommand(List.of(Distribution.find().command().toString()), directory, Map.of())) {
            ContainerProcess.succeeded(store.run("cert", "ca"));
            ContainerProcess.succeeded(store.run("cert", "node", "store", "--address", host("*")));
        }
        create(
                "secrets",
                "store-tls",
                "stringData",
                Map.of("tls.crt", file("store.pem"), "tls.key", file("store-key.pem"), "ca.crt", file("ca.pem")));
        create("secrets", "store-root", "stringData", Map.of("password", PASSWORD + "\n"));
        create("configmaps", "kube-root-ca.crt", "data", Map.of("ca.crt", Files.readString(plane.ca())));
        writeHosts();
    }

    String namespace() {
        return namespace;
    }

    /** The DNS name of a member's pod, as the manual gives it. */
    String host(String pod) {
        return pod + ".store-members." + namespace + ".svc.cluster.local";
    }

    /** The API path of objects in the namespace, for a group and version such as {@code apis/apps/v1}. */
    String path(String group, String resource) {
        return "/" + group + "/namespaces/" + namespace + "/" + resource;
    }

    Manifest read(String group, String resource) {
        return new Manifest(api.read(path(group, resource)));
    }

    /** Installs or upgrades the release. */
    void deploy(String... flags) {
        deploy(Helm.CHART, Stream.of(flags));
    }

    /** Installs the release with the chart and the image of the previous release. */
    void installPrevious(String... flags) throws IOException {
        deploy(
                PreviousRelease.in(directory).unpack(),
                Stream.concat(Stream.of("--set=image.tag=" + PreviousRelease.TAG), Stream.of(flags)));
    }

    private void deploy(String chart, Stream<String> flags) {
        String tokens = "--set=serviceAccountTokens.keys=%s/openid/v1/jwks".formatted(api.url());
        Stream<String> upgrade = Stream.of("upgrade", "--install", "store", chart, "--reuse-values", tokens);
        ContainerProcess.succeeded(
                Helm.run(directory, Stream.concat(upgrade, flags).toArray(String[]::new)));
    }

    /** Resolves the members of another release, and puts its CA and a token into the Secret {@code external}. */
    void connectTo(ChartRelease other, String token) throws IOException {
        create("secrets", "external", "stringData", Map.of("ca.crt", other.file("ca.pem"), "token", token));
        dns.putAll(other.dns);
        writeHosts();
    }

    void uninstall() {
        close();
        ContainerProcess.succeeded(Helm.run(directory, "uninstall", "store"));
    }

    ContainerProcess member(int ordinal) {
        return Objects.requireNonNull(members.get(ordinal));
    }

    /** Starts the pod that the StatefulSet controller has created, at a new address. */
    ContainerProcess startMember(int ordinal) throws IOException {
        pods.put(ordinal, Await.value(Await.TIMEOUT, "the pod store-" + ordinal, () -> updatedPod(ordinal)));
        return restartContainer(ordinal);
    }

    /** Starts the member's last pod again, even if its template is outdated. It gets the current ConfigMaps and Secrets. */
    ContainerProcess restartContainer(int ordinal) throws IOException {
        Manifest pod = Objects.requireNonNull(pods.get(ordinal));
        ContainerProcess member = start(pod);
        members.put(ordinal, member);
        Manifest service = read("api/v1", "services/" + pod.text("spec.subdomain"));
        assertThat(service.text("spec.clusterIP")).isEqualTo("None");
        assertThat(service.text("spec.publishNotReadyAddresses")).isEqualTo("true");
        dns.put(
                String.join(".", pod.text("spec.hostname"), pod.text("spec.subdomain"), namespace, "svc.cluster.local"),
                member.address());
        writeHosts();
        return member;
    }

    /** Starts an application that connects to the first three members, with the token of a service account. */
    UpgradeLoadProcess startLoad(String serviceAccount) {
        return new UpgradeLoadProcess(
                directory,
                Map.of(
                        "STORE_ENDPOINTS",
                        "%s:7400,%s:7400,%s:7400".formatted(host("store-0"), host("store-1"), host("store-2")),
                        "STORE_CA",
                        directory.resolve("ca.pem").toString(),
                        "STORE_TOKEN",
                        plane.token(namespace, serviceAccount, "store"),
                        "JAVA_TOOL_OPTIONS",
                        // The test moves all pods within the 30 s for which the JVM and gRPC would cache their
                        // addresses.
                        "-Dsun.net.inetaddr.ttl=2 -Dnetworkaddress.cache.ttl=2 -Djdk.net.hosts.file="
                                + directory.resolve("hosts")));
    }

    /** Runs a script as the administrator in a member's pod. */
    String asRoot(int ordinal, String script) {
        member(ordinal)
                .awaitSuccess(
                        "[ -e $STORE_CONTEXTS_FILE ] || store login root --password-stdin < /var/run/store/root/password");
        return member(ordinal).exec(script);
    }

    /** Passes a pod template through the API server's admission control, and starts the resulting pod. */
    ContainerProcess startTemplate(String name, Manifest template) throws IOException {
        String pod = new Gson()
                .toJson(Map.of(
                        "metadata",
                        Map.of("name", name),
                        "spec",
                        template.at("spec").json()));
        return start(new Manifest(api.create(path("api/v1", "pods?dryRun=All"), pod)));
    }

    /** Runs the CronJob's pod once, and returns the newest backup. */
    Path backUp() throws IOException {
        startTemplate("backup", read("apis/batch/v1", "cronjobs/store-backup").at("spec.jobTemplate.spec.template"))
                .awaitCompletion();
        try (Stream<Path> backups = Files.list(directory.resolve("store-backup"))) {
            return backups.max(Path::compareTo).orElseThrow();
        }
    }

    /** Kills a member and empties its volume. */
    void loseVolume(int ordinal) throws IOException {
        member(ordinal).close();
        Files.move(
                directory.resolve("data-store-" + ordinal),
                directory.resolve("lost-" + member(ordinal).address()));
    }

    @Override
    public void close() {
        started.forEach(ContainerProcess::close);
    }

    /** Deletes an outdated pod, because the controller's rolling update would wait for a kubelet. */
    private Optional<Manifest> updatedPod(int ordinal) {
        Manifest set = read("apis/apps/v1", "statefulsets/store");
        String path = path("api/v1", "pods/store-" + ordinal);
        var response = api.get(path);
        if (response.statusCode() != 200
                || !set.text("metadata.generation").equals(set.text("status.observedGeneration"))) {
            return Optional.empty();
        }
        Manifest pod = new Manifest(KubeApiServer.parse(response));
        if (pod.text("metadata.labels.controller-revision-hash").equals(set.text("status.updateRevision"))) {
            return Optional.of(pod);
        }
        api.delete(path);
        return Optional.empty();
    }

    private ContainerProcess start(Manifest pod) throws IOException {
        for (Manifest init : pod.at("spec").list("initContainers")) {
            try (var process = new ContainerProcess(pod, init, directory)) {
                process.awaitCompletion();
            }
        }
        var process =
                new ContainerProcess(pod, pod.at("spec").list("containers").get(0), directory);
        started.add(process);
        return process;
    }

    private void writeHosts() throws IOException {
        List<String> lines = dns.entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .toList();
        Files.move(
                Files.write(directory.resolve("hosts.new"), lines),
                directory.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void create(String resource, String name, String field, Map<String, String> data) {
        api.create(path("api/v1", resource), new Gson().toJson(Map.of("metadata", Map.of("name", name), field, data)));
    }

    private String file(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }
}
