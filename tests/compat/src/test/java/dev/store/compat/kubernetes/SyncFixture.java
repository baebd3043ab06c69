package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.compat.clients.KubeApiServer;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Kubernetes namespace and a Store namespace, with syncs between them that have only the chart's RBAC role. */
final class SyncFixture implements AutoCloseable {
    private static final Pattern RBAC_OBJECT =
            Pattern.compile("(?m)^kind: (\\w*Role\\w*)\\s+metadata:\\s+name: (\\S+)");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    final ControlPlane plane = ControlPlane.shared();
    final KubeApiServer api = plane.api();
    final String namespace = plane.createNamespace("sync");
    final StoreClient store;
    private final Cluster cluster;
    private final Path kubeconfig;
    private final List<SyncReplica> replicas = new ArrayList<>();

    SyncFixture(Cluster cluster) {
        this.cluster = cluster;
        store = StoreClient.connect(cluster.endpoints()).namespace("shop").timeout(TIMEOUT);
        installRole(namespace);
        kubeconfig = plane.kubeconfig(namespace, "store-sync");
    }

    /** Runs a {@code store} command in the sync's Store namespace. */
    void command(String... arguments) {
        StoreCommand.Result result = cluster.command(cluster.directory())
                .run(Stream.concat(Stream.of(arguments), Stream.of("-n", "shop"))
                        .toArray(String[]::new));
        if (result.exitCode() != 0) {
            throw new AssertionError(result.output());
        }
    }

    /** Applies the chart's roles for watching one namespace, or all if the name is empty. */
    void installRole(String watched) {
        String rendered = Shell.run(
                PeerProcess.program("helm").toString(),
                "template",
                "store",
                Distribution.find().home().resolve("deploy/helm").toString(),
                "--namespace=" + namespace,
                "--show-only=templates/sync-rbac.yaml",
                "--set=sync.enabled=true,sync.clusterName=east,sync.watchNamespace=" + watched,
                "--set=sync.watchPods=true,sync.watchNodes=true,sync.watchIngresses=true",
                "--set=sync.toKubernetes={*},sync.toIstio={*},sync.configGroups={*}");
        for (String document : rendered.split("(?m)^---$", -1)) {
            Matcher object = RBAC_OBJECT.matcher(document);
            if (object.find()) {
                String kind = object.group(1).toLowerCase(Locale.ROOT);
                String scope = kind.startsWith("cluster") ? "" : "namespaces/" + namespace + "/";
                api.apply("/apis/rbac.authorization.k8s.io/v1/" + scope + kind + "s/" + object.group(2), document);
            }
        }
    }

    SyncReplica start(String clusterName, String... flags) {
        return start(kubeconfig, clusterName, flags);
    }

    /** A kubeconfig for another address of the API server. Its token is in a file beside it. */
    Path kubeconfigVia(String endpoint) throws IOException {
        Files.writeString(cluster.directory().resolve("kube-token"), plane.token(namespace, "store-sync") + "\n");
        return Files.writeString(
                cluster.directory().resolve("kubeconfig"),
                Files.readString(kubeconfig)
                        .replace(api.url(), "https://" + endpoint)
                        .replaceFirst("token: \".*\"", "tokenFile: kube-token"));
    }

    SyncReplica start(Path config, String clusterName, String... flags) {
        int port = Ports.free();
        return start(
                config,
                clusterName,
                port,
                Stream.concat(Stream.of("--listen=127.0.0.1:" + port), Stream.of(flags))
                        .toList());
    }

    /** @param port the port on which the sync is expected to listen */
    SyncReplica startWithoutListen(String clusterName, int port) {
        return start(kubeconfig, clusterName, port, List.of());
    }

    private SyncReplica start(Path config, String clusterName, int port, List<String> flags) {
        List<String> arguments = new ArrayList<>(List.of(
                "kubernetes", "sync", "--namespace=shop", "--cluster-name=" + clusterName, "--kubeconfig=" + config));
        arguments.addAll(flags);
        if (arguments.stream().noneMatch(flag -> flag.startsWith("--target-namespace"))) {
            arguments.add("--kube-namespace=" + namespace);
        }
        Path log = cluster.directory().resolve("sync-" + port + ".log");
        Process process = cluster.command(cluster.directory()).start(log.toFile(), arguments.toArray(String[]::new));
        SyncReplica replica = new SyncReplica(process, log, port);
        replicas.add(replica);
        return replica;
    }

    /** Repeats an assertion until it passes. A timeout shows the logs of the syncs. */
    void eventually(Runnable assertion) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Await.until(Await.TIMEOUT, "the sync", () -> {
            try {
                assertion.run();
                return true;
            } catch (AssertionError e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(
                            e.getMessage() + "\n"
                                    + replicas.stream().map(SyncReplica::log).toList(),
                            e);
                }
                return false;
            }
        });
    }

    void awaitRounds(SyncReplica replica, long total) {
        eventually(() -> assertThat(replica.metric("rounds_total")).isGreaterThanOrEqualTo(total));
    }

    /** The API path of a collection or object in the namespace, such as {@code services/web}. */
    String path(String resource) {
        String group = switch (resource.replaceFirst("[/?].*", "")) {
            case "endpointslices" -> "/apis/discovery.k8s.io/v1";
            case "serviceentries" -> "/apis/networking.istio.io/v1";
            case "ingresses" -> "/apis/networking.k8s.io/v1";
            default -> "/api/v1";
        };
        return group + "/namespaces/" + namespace + "/" + resource;
    }

    /** Parses JSON that may use single quotes and bare names. */
    static JsonElement json(String lenient) {
        return JsonParser.parseString(lenient);
    }

    JsonObject create(String collection, String object) {
        return api.create(path(collection), json(object).toString());
    }

    void patch(String resource, String change) {
        api.patch(path(resource), json(change).toString());
    }

    boolean exists(String resource) {
        return api.get(path(resource)).statusCode() != HttpURLConnection.HTTP_NOT_FOUND;
    }

    JsonObject read(String resource) {
        assertThat(exists(resource)).as("%s exists", resource).isTrue();
        return api.read(path(resource));
    }

    List<JsonObject> list(String collection) {
        return objects(read(collection), "items");
    }

    private static List<JsonObject> objects(JsonObject parent, String field) {
        JsonElement array = parent.get(field);
        return array.isJsonNull()
                ? List.of()
                : array.getAsJsonArray().asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList();
    }

    /** Creates an opted-in Service with the same name in Store, and its first pod, {@code NAME-0}. */
    void deploy(String name, String address) {
        create("services", """
                {metadata: {name: NAME, labels: {'store.dev/sync': 'to-store'}, annotations: {'store.dev/service': NAME}},
                 spec: {selector: {app: NAME}, publishNotReadyAddresses: true, ports: [{name: http, port: 80, targetPort: 8080}]}}
                """.replace("NAME", name));
        plane.kubelet().runPod(namespace, name + "-0", Map.of("app", name), address, "a");
    }

    void createConfigMap(String name, String direction, String data) {
        create(
                "configmaps",
                "{metadata: {name: %s, labels: {'store.dev/sync': %s}}, data: %s}".formatted(name, direction, data));
    }

    /** An instance outside Kubernetes, on the node {@code vm}. Its id is its address. */
    static Registration machine(String service, String address) {
        return Registration.of(service, "vm", address)
                .address(address)
                .port("http", 8080, "http")
                .persistent();
    }

    void register(String service, String address) {
        store.services().register(machine(service, address)).join();
    }

    void publish(String entry, String text) {
        store.config().publish(Draft.of(entry, text)).join();
    }

    List<ServiceInstance> instances(String service) {
        return store.services().resolve(ServiceQuery.of(service).every()).join().instances();
    }

    void awaitInstances(String service, String... addresses) {
        eventually(() -> assertThat(instances(service))
                .extracting(ServiceInstance::address)
                .containsExactlyInAnyOrder(addresses));
    }

    List<JsonObject> slices(String service) {
        return list("endpointslices?labelSelector=kubernetes.io/service-name%3D" + service);
    }

    void awaitReadyEndpoints(String service, String... addresses) {
        eventually(() -> assertThat(slices(service).stream()
                        .flatMap(slice -> objects(slice, "endpoints").stream())
                        .filter(endpoint -> endpoint.getAsJsonObject("conditions")
                                .get("ready")
                                .getAsBoolean())
                        .map(endpoint -> endpoint.get("addresses").getAsString()))
                .containsExactlyInAnyOrder(addresses));
    }

    /** Where kube-proxy may send the connections to each port of a Service, in the Service's order. */
    Map<String, Set<String>> targets(String service) {
        Map<String, Set<String>> targets = new LinkedHashMap<>();
        objects(read("services/" + service).getAsJsonObject("spec"), "ports")
                .forEach(port -> targets.put(port.get("name").getAsString(), new TreeSet<>()));
        for (JsonObject slice : slices(service)) {
            for (JsonObject endpoint : objects(slice, "endpoints")) {
                JsonObject conditions = endpoint.getAsJsonObject("conditions");
                if (conditions.get("ready").getAsBoolean()
                        || conditions.get("serving").getAsBoolean()) {
                    objects(slice, "ports")
                            .forEach(port -> targets.getOrDefault(
                                            port.get("name").getAsString(), new TreeSet<>())
                                    .add(endpoint.get("addresses").getAsString() + ":" + port.get("port")));
                }
            }
        }
        return targets;
    }

    void annotate(String resource, String name, String value) {
        patch(resource, "{metadata: {annotations: {'store.dev/%s': '%s'}}}".formatted(name, value));
    }

    void awaitDefaultPorts(String service, String... endpoints) {
        eventually(() -> assertThat(instances(service))
                .extracting(instance -> instance.address() + ":" + instance.port())
                .containsExactlyInAnyOrder(endpoints));
    }

    void awaitEvent(String object, String reason, String text) {
        eventually(
                () -> assertThat(list("events?fieldSelector=involvedObject.name%3D" + object + ",reason%3D" + reason))
                        .anyMatch(event -> event.get("message").getAsString().contains(text)));
    }

    void awaitData(String configMap, String data) {
        eventually(() -> assertThat(read("configmaps/" + configMap).get("data")).isEqualTo(json(data)));
    }

    void awaitEntries(String group, String... names) {
        eventually(() -> assertThat(store.config().list(group).join())
                .extracting(entry -> entry.name().name())
                .containsExactlyInAnyOrder(names));
    }

    @Override
    public void close() {
        replicas.forEach(SyncReplica::close);
        store.close();
    }
}
