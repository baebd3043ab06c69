package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.harness.Cluster;
import dev.store.seeds.Cases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs one sync against the real Kubernetes control plane. No round is due, so each change must cross by its event. */
class SyncIT {
    private static Cluster cluster;
    private static SyncFixture sync;
    private static SyncReplica replica;

    @BeforeAll
    static void start() {
        cluster = Cluster.start(1, Map.of());
        sync = new SyncFixture(cluster);
        replica = sync.start("east", "--to-kubernetes=vm*,3*", "--config-groups=app-*", "--resync=1h");
        sync.awaitRounds(replica, 1);
    }

    @AfterAll
    static void stop() {
        sync.close();
        cluster.close();
    }

    @Test
    void podsBecomeInstancesWithHealthAndDraining() {
        sync.deploy("web", "10.1.0.1");
        sync.eventually(() -> assertThat(sync.instances("web"))
                .extracting(pod -> List.<Object>of(pod.node(), pod.zone(), pod.port("http"), pod.health()))
                .containsExactly(List.of("east", "a", 8080, Health.PASSING)));

        sync.plane.kubelet().setReady(sync.namespace, "web-0", false);
        sync.eventually(() -> assertThat(sync.instances("web"))
                .extracting(ServiceInstance::health)
                .containsExactly(Health.CRITICAL));
        assertThat(sync.store.services().resolve(ServiceQuery.of("web")).join().instances())
                .isEmpty();

        sync.plane.kubelet().setReady(sync.namespace, "web-0", true);
        sync.plane.kubelet().terminate(sync.namespace, "web-0");
        sync.eventually(() ->
                assertThat(sync.instances("web")).anyMatch(pod -> pod.draining() && pod.health() == Health.PASSING));

        sync.plane.kubelet().remove(sync.namespace, "web-0");
        sync.awaitInstances("web");
    }

    @Test
    void instancesBecomeEndpointsUntilTheServiceIsDeleted() {
        sync.register("vm-pay", "10.2.0.1");
        sync.register("vm-pay", "fd00::2");
        sync.awaitReadyEndpoints("vm-pay", "10.2.0.1", "fd00::2");
        JsonObject service = sync.read("services/vm-pay");
        assertThat(service.getAsJsonObject("spec").keySet())
                .contains("clusterIP")
                .doesNotContain("selector");

        sync.store.services().drain("vm-pay", "vm", "10.2.0.1", true).join();
        sync.awaitReadyEndpoints("vm-pay", "fd00::2");

        sync.store.services().deregister("vm-pay", "vm", "10.2.0.1").join();
        sync.store.services().deregister("vm-pay", "vm", "fd00::2").join();
        sync.eventually(() -> assertThat(sync.slices("vm-pay")).isEmpty());
        assertThat(sync.read("services/vm-pay")).isEqualTo(service);

        sync.store.services().forget("vm-pay").join();
        sync.eventually(() -> assertThat(sync.exists("services/vm-pay")).isFalse());
    }

    @Test
    void manualChangesToOwnedObjectsAreReverted() {
        sync.register("vm-edit", "10.2.1.1");
        sync.deploy("edit", "10.1.1.1");
        sync.awaitReadyEndpoints("vm-edit", "10.2.1.1");
        sync.awaitInstances("edit", "10.1.1.1");

        sync.api.delete(sync.path("services/vm-edit"));
        sync.store
                .services()
                .deregister("edit", "east", sync.instances("edit").get(0).id())
                .join();

        sync.eventually(() -> assertThat(sync.slices("vm-edit").toString())
                .contains(sync.read("services/vm-edit")
                        .getAsJsonObject("metadata")
                        .get("uid")
                        .getAsString()));
        sync.awaitInstances("edit", "10.1.1.1");
    }

    @Test
    void namesAndAddressesThatKubernetesRejectsAreMappedOrReported() {
        Stream.of("127.0.0.1", "db.example.com", "10.2.2.1").forEach(address -> sync.register("3DS_api.v2", address));
        sync.register("vm" + "x".repeat(100), "10.2.2.3");
        sync.awaitReadyEndpoints("s-3ds-api-v2", "10.2.2.1");
        sync.awaitEvent("s-3ds-api-v2", "InstanceSkipped", "127.0.0.1");
        sync.eventually(() -> assertThat(sync.list("endpointslices").toString()).contains("10.2.2.3"));

        sync.register("3ds.api.v2", "10.2.2.2");
        sync.awaitEvent("s-3ds-api-v2", "NameConflict", "3ds.api.v2");
        sync.awaitReadyEndpoints("s-3ds-api-v2", "10.2.2.1");
    }

    @Test
    void nameThatStoreRejectsIsReportedAndRemovesNothing() {
        sync.deploy("typo", "10.1.3.1");
        sync.awaitInstances("typo", "10.1.3.1");
        sync.patch("services/typo", "{metadata: {annotations: {'store.dev/service': 'a b'}}}");
        sync.awaitEvent("typo", "InvalidSetting", "store.dev/service");
        sync.plane.kubelet().runPod(sync.namespace, "typo-1", Map.of("app", "typo"), "10.1.3.2", "a");
        sync.awaitInstances("typo", "10.1.3.1", "10.1.3.2");
        assertThat(sync.instances("typo-" + sync.namespace)).isEmpty();

        sync.patch(
                "services/typo", "{metadata: {annotations: {'store.dev/service': typo, 'store.dev/port': '80/UDP'}}}");
        sync.awaitEvent("typo", "InvalidSetting", "store.dev/port");

        sync.patch("services/typo", "{metadata: {annotations: null}}");
        sync.awaitInstances("typo-" + sync.namespace, "10.1.3.1", "10.1.3.2");
        sync.awaitInstances("typo");
    }

    @Test
    void foreignObjectsAreNotTouched() {
        JsonObject foreign = sync.create("services", "{metadata: {name: 'vm-taken'}, spec: {ports: [{port: 1}]}}");
        sync.register("vm-taken", "10.2.4.1");
        sync.awaitEvent("vm-taken", "NameConflict", "another owner");
        assertThat(sync.read("services/vm-taken")).isEqualTo(foreign);
        assertThat(sync.slices("vm-taken")).isEmpty();

        sync.store
                .services()
                .register(Registration.of("mixed", "east", sync.namespace + "/mixed/x")
                        .address("10.2.4.2")
                        .persistent())
                .join();
        sync.deploy("mixed", "10.1.4.1");
        sync.awaitInstances("mixed", "10.1.4.1", "10.2.4.2");
        sync.patch("services/mixed", "{metadata: {labels: null}}");
        sync.awaitInstances("mixed", "10.2.4.2");
    }

    @Test
    void configMapIsPublishedAndASchemaViolationBecomesAnEvent() {
        sync.publish("app-in/foreign", "theirs");
        sync.store
                .config()
                .schema("app-in/pool.json", "{\"type\": \"integer\"}")
                .join();
        sync.createConfigMap("app-in", "to-store", "{'pool.json': '1', empty: '', foreign: ours, '.env': x}");
        sync.awaitEntries("app-in", "pool.json", "empty", "foreign");
        sync.awaitEvent("app-in", "KeySkipped", ".env");
        sync.awaitEvent("app-in", "NotOwned", "foreign");

        sync.patch("configmaps/app-in", "{data: {'pool.json': '\"confidential\"', added: x}}");
        sync.awaitEvent("app-in", "SchemaViolation", "pool.json");
        sync.awaitEntries("app-in", "pool.json", "empty", "foreign");
        assertThat(replica.log()).doesNotContain("confidential");

        sync.patch("configmaps/app-in", "{data: {'pool.json': '2', empty: null, foreign: null}}");
        sync.awaitEntries("app-in", "pool.json", "empty", "foreign", "added");
        assertThat(sync.store.config().get("app-in/pool.json").join().text()).isEqualTo("2");
        sync.patch("configmaps/app-in", "{metadata: {annotations: {'store.dev/prune': 'true'}}}");
        sync.awaitEntries("app-in", "pool.json", "foreign", "added");
        assertThat(sync.store.config().get("app-in/foreign").join().text()).isEqualTo("theirs");
    }

    @Test
    void configMapIsNotPublishedWhileItsGroupRequiresApproval() {
        sync.createConfigMap("app-ruled", "to-store", "{a: '1'}");
        sync.awaitEntries("app-ruled", "a");
        sync.command("config", "approval", "require", "app-ruled");

        sync.patch("configmaps/app-ruled", "{data: {b: '2'}}");
        sync.awaitEvent("app-ruled", "ApprovalRequired", "--request");
        sync.awaitEntries("app-ruled", "a");

        sync.command("config", "approval", "remove", "app-ruled");
        sync.awaitEntries("app-ruled", "a", "b");
    }

    @Test
    void configMapMayHaveMoreKeysThanOneRelease() {
        String[] keys = IntStream.range(0, 150).mapToObj(i -> "k" + i).toArray(String[]::new);
        sync.createConfigMap("app-many", "to-store", "{" + String.join(": x, ", keys) + ": x}");
        sync.awaitEntries("app-many", keys);
    }

    @Test
    void releasedEntriesAreWrittenToAConfigMap() {
        sync.publish("app-out/rate", "é\r\n");
        sync.createConfigMap("app-out", "from-store", "{mine: kept}");
        sync.awaitData("app-out", "{mine: kept, rate: 'é\\r\\n'}");

        sync.store
                .config()
                .startGray(Draft.of("app-out/rate", "canary"), GrayRule.percent(100))
                .join();
        sync.publish("app-out/fee", "low");
        sync.awaitData("app-out", "{mine: kept, rate: 'é\\r\\n', fee: low}");
        sync.store.config().delete("app-out/fee").join();
        sync.store.config().promoteGray("app-out/rate").join();
        sync.awaitData("app-out", "{mine: kept, rate: canary, fee: low}");

        sync.publish("app-out/mine", "overwritten");
        sync.publish("app-out/a@b", "x");
        sync.awaitEvent("app-out", "KeySkipped", "a@b");
        sync.patch("configmaps/app-out", "{metadata: {annotations: {'store.dev/prune': 'true'}}}");
        sync.awaitData("app-out", "{mine: kept, rate: canary}");
    }

    @Test
    void groupThatIsNotAllowedOrTooLargeIsReported() {
        sync.publish("private/key", "x");
        sync.publish("app-big/a", "x".repeat(600_000));
        sync.publish("app-big/b", "x".repeat(600_000));
        sync.createConfigMap("private", "from-store", "{}");
        sync.createConfigMap("app-big", "from-store", "{}");
        sync.awaitEvent("private", "InvalidSetting", "--config-groups");
        sync.awaitEvent("app-big", "TooLarge", "1 MiB");
        assertThat(sync.read("configmaps/private").has("data")).isFalse();
    }

    @Test
    void serviceReachesExactlyTheInstancesThatTheClientWould() {
        var services = sync.store.services();
        Cases.run(3, random -> {
            String name = "vm-mix-" + random.nextInt(Integer.MAX_VALUE);
            for (int step = 0; step < 6; step++) {
                String address = "10.2.9." + random.nextInt(4);
                services.register(randomInstance(name, address, random)).join();
                services.report(
                                name,
                                "vm",
                                address,
                                "up",
                                random.nextInt(4) == 0 ? Health.CRITICAL : Health.PASSING,
                                "")
                        .join();
                services.drain(name, "vm", address, random.nextInt(5) == 0).join();
                services.setPolicy(name, Policy.DEFAULT.defaultVersion(random.nextInt(4) == 0 ? "v1" : ""))
                        .join();
                List<ServiceInstance> usable =
                        services.resolve(ServiceQuery.of(name)).join().instances();
                sync.eventually(() -> {
                    Map<String, Set<String>> targets = sync.targets(name);
                    String first = targets.keySet().iterator().next();
                    targets.forEach((port, reached) -> {
                        String asked = port.equals(first) ? "" : port;
                        assertThat(reached)
                                .as("%s in %s", port, targets)
                                .containsExactlyInAnyOrderElementsOf(usable.stream()
                                        .filter(each -> each.hasPort(asked))
                                        .map(each -> each.address() + ":" + each.port(asked))
                                        .toList());
                    });
                });
            }
        });
    }

    private static Registration randomInstance(String service, String address, Random random) {
        List<String> ports = new ArrayList<>(List.of("http", "grpc", "metrics"));
        Collections.shuffle(ports, random);
        Registration instance = Registration.of(service, "vm", address)
                .address(address)
                .version("v" + random.nextInt(2))
                .reportedCheck("up")
                .persistent();
        for (String port : random.nextInt(3) == 0 ? List.of("") : ports.subList(0, 1 + random.nextInt(3))) {
            instance = instance.port(port, 8080 + random.nextInt(4));
        }
        return instance;
    }

    @Test
    void instanceThatGainsAPortIsWrittenLastAndTheUsersFieldsStay() {
        sync.register("vm-gain", "10.2.5.1");
        sync.awaitReadyEndpoints("vm-gain", "10.2.5.1");
        sync.patch(
                "services/vm-gain",
                "{metadata: {labels: {team: a}}, spec: {type: NodePort, ports: [{name: http, port: 80, nodePort: 30001}]}}");

        sync.store
                .services()
                .register(SyncFixture.machine("vm-gain", "10.2.5.1").port("metrics", 9090))
                .join();

        sync.eventually(() -> assertThat(replica.log())
                .containsPattern("(?s)delete EndpointSlice \\S+/vm-gain.*update EndpointSlice \\S+/vm-gain"));
        assertThat(sync.read("services/vm-gain").toString())
                .contains("NodePort", "30001", "\"team\"", "\"port\":80,", "metrics");
    }

    @Test
    void serviceThatATeamHasTakenOverIsLeftAlone() {
        sync.register("vm-moved", "10.2.6.1");
        sync.awaitReadyEndpoints("vm-moved", "10.2.6.1");
        sync.plane.kubelet().runPod(sync.namespace, "moved-0", Map.of("app", "moved"), "10.1.6.1", "a");
        sync.patch(
                "services/vm-moved",
                "{spec: {selector: {app: moved}, ports: [{name: http, port: 80, targetPort: 8081}]}}");
        sync.awaitEvent("vm-moved", "NameConflict", "another owner");
        sync.awaitReadyEndpoints("vm-moved", "10.1.6.1");

        sync.store.services().deregister("vm-moved", "vm", "10.2.6.1").join();
        sync.store.services().forget("vm-moved").join();
        sync.patch("services/vm-moved", "{metadata: {labels: {'store.dev/sync': 'to-store'}}}");

        sync.awaitDefaultPorts("vm-moved-" + sync.namespace, "10.1.6.1:8081");
        assertThat(replica.log()).doesNotContainPattern("(update|delete) Service \\S+/vm-moved");
    }

    @Test
    void podKeepsAnOperatorsDrainAndWeightWithoutRepeatedWrites() {
        sync.deploy("held", "10.1.7.1");
        sync.eventually(() -> assertThat(sync.instances("held")).anyMatch(pod -> pod.health() == Health.PASSING));
        String id = sync.instances("held").get(0).id();
        sync.store.services().drain("held", "east", id, true).join();
        sync.store.services().weight("held", "east", id, 7).join();

        sync.annotate("services/held", "tags", "new");
        sync.eventually(() -> assertThat(sync.instances("held"))
                .anyMatch(pod -> pod.tags().contains("new") && pod.draining() && pod.weight() == 7));
        // Each new pod makes the sync compare the first one again.
        sync.plane.kubelet().runPod(sync.namespace, "held-1", Map.of("app", "held"), "10.1.7.2", "a");
        sync.awaitInstances("held", "10.1.7.1", "10.1.7.2");
        assertThat(replica.log().lines().filter(line -> line.endsWith("register held " + id)))
                .hasSizeBetween(1, 2);

        sync.plane.kubelet().terminate(sync.namespace, "held-0");
        sync.store.services().drain("held", "east", id, false).join();
        sync.eventually(() -> assertThat(sync.instances("held"))
                .anyMatch(pod -> pod.draining() && pod.id().equals(id)));
    }

    @Test
    void annotationsDescribeTheInstances() {
        sync.deploy("rich", "10.1.8.1");
        sync.patch("services/rich", "{spec: {ports: [{name: metrics, port: 9090}, {name: http, port: 8080}]}}");
        sync.awaitDefaultPorts("rich", "10.1.8.1:9090");
        Map.of("port", "http", "tags", "a, b", "meta-team", "pay", "weight", "30", "version-label", "track")
                .forEach((name, value) -> sync.annotate("services/rich", name, value));

        for (String version : List.of("stable", "canary")) {
            sync.patch("pods/rich-0", "{metadata: {labels: {track: " + version + "}}}");
            sync.eventually(() -> assertThat(sync.instances("rich"))
                    .extracting(pod -> List.<Object>of(
                            pod.port(),
                            pod.tags(),
                            pod.metadata().getOrDefault("team", ""),
                            pod.weight(),
                            pod.version()))
                    .containsExactly(List.of(8080, List.of("a", "b"), "pay", 30, version)));
        }

        sync.patch("services/rich", "{spec: {ports: [{name: metrics, port: 9090}, {name: web, port: 8080}]}}");
        sync.awaitEvent("rich", "InvalidSetting", "store.dev/port");
        sync.plane.kubelet().runPod(sync.namespace, "rich-1", Map.of("app", "rich"), "10.1.8.2", "a");
        sync.awaitDefaultPorts("rich", "10.1.8.1:8080", "10.1.8.2:8080");
    }

    @Test
    void addressComesFromNodesIngressesOrAnExternalName() {
        sync.deploy("edge", "10.1.9.1");
        sync.awaitInstances("edge", "10.1.9.1");
        sync.annotate("services/edge", "address", "load-balancer");
        sync.awaitEvent("edge", "InvalidSetting", "ClusterIP");
        assertThat(sync.instances("edge")).hasSize(1);

        sync.patch("services/edge", "{spec: {type: NodePort, ports: [{name: http, port: 80, nodePort: 30002}]}}");
        sync.annotate("services/edge", "address", "node-port");
        sync.awaitEvent("edge", "NoAddress", "InternalIP");
        sync.api.patch(
                "/api/v1/nodes/node-a/status",
                SyncFixture.json(
                                "{status: {addresses: [{type: InternalIP, address: '10.0.0.1'}, {type: ExternalIP, address: '192.0.2.1'}]}}")
                        .toString());
        sync.awaitDefaultPorts("edge", "192.0.2.1:30002");
        sync.annotate("services/edge", "address", "node-port-internal");
        sync.awaitDefaultPorts("edge", "10.0.0.1:30002");

        sync.annotate("services/edge", "address", "ingress");
        sync.awaitEvent("edge", "NoAddress", "Ingress");
        String rule =
                "{host: HOST, http: {paths: [{path: '/', pathType: Prefix, backend: {service: {name: edge, port: {number: 80}}}}]}}";
        List<String> rules = List.of(
                rule.replace("HOST", "a.example"),
                rule.replace("HOST", "b.test"),
                rule.replace("HOST", "c.test").replace("/", "/api"));
        sync.create(
                "ingresses", "{metadata: {name: edge}, spec: {tls: [{hosts: ['*.example']}], rules: " + rules + "}}");
        sync.awaitDefaultPorts("edge", "a.example:443", "b.test:80");

        sync.patch(
                "services/edge",
                "{metadata: {annotations: {'store.dev/address': null}}, spec: {type: ExternalName, externalName: 'db.example.', ports: [{port: 5432}]}}");
        sync.awaitDefaultPorts("edge", "db.example:5432");
    }

    @Test
    void handWrittenSliceIsReadWhenItsServiceOptsIn() {
        sync.create(
                "endpointslices",
                "{metadata: {name: late, labels: {'kubernetes.io/service-name': late}}, addressType: IPv4, endpoints: [{addresses: ['10.1.10.1']}]}");
        // The sync has cached the slice once it has seen a later one.
        sync.deploy("later", "10.1.10.2");
        sync.awaitInstances("later", "10.1.10.2");

        sync.create(
                "services",
                "{metadata: {name: late, labels: {'store.dev/sync': 'to-store'}}, spec: {ports: [{port: 1}]}}");

        sync.awaitInstances("late-" + sync.namespace, "10.1.10.1");
    }

    @Test
    void renamedConfigMapAdoptsItsEntriesWithTheirMetadata() {
        var config = sync.store.config();
        Map.of("gen-1", "{rate: '1', same: x, dropped: x}", "gen-other", "{other: x}")
                .forEach((name, data) -> {
                    sync.createConfigMap(name, "to-store", data);
                    sync.annotate("configmaps/" + name, "group", "app-gen");
                });
        sync.awaitEntries("app-gen", "rate", "same", "dropped", "other");
        String owner = "east/" + sync.namespace + "/gen-";
        config.publish(Draft.of("app-gen/rate", "1")
                        .as(ConfigFormat.JSON)
                        .label("kubernetes-owner", owner + 1)
                        .label("team", "a")
                        .description("per second"))
                .join();
        sync.api.delete(sync.path("configmaps/gen-other"));
        sync.createConfigMap("gen-2", "to-store", "{rate: '2', same: x}");
        sync.annotate("configmaps/gen-2", "prune", "true");
        sync.annotate("configmaps/gen-2", "group", "app-gen");
        sync.awaitEvent("gen-2", "NotOwned", "rate");

        sync.api.delete(sync.path("configmaps/gen-1"));

        sync.awaitEntries("app-gen", "rate", "same", "other");
        var rate = config.get("app-gen/rate").join();
        assertThat(List.<Object>of(rate.text(), rate.format(), rate.description()))
                .containsExactly("2", ConfigFormat.JSON, "per second");
        assertThat(rate.labels()).containsEntry("team", "a");
        assertThat(config.get("app-gen/same").join().labels()).containsEntry("kubernetes-owner", owner + 2);
    }

    @Test
    void annotationOverridesTheFormatOfAKey() {
        sync.createConfigMap(
                "app-format", "to-store", "{'a.json': '{{ template }}', 'b.xml': '<!DOCTYPE b><b/>', c: 'x: 1'}");
        sync.annotate("configmaps/app-format", "formats", "a.json=txt");
        sync.awaitEvent("app-format", "InvalidSetting", "store.dev/formats");
        sync.annotate("configmaps/app-format", "formats", "a.json=text");
        sync.awaitEntries("app-format", "a.json", "b.xml", "c");

        sync.annotate("configmaps/app-format", "formats", "a.json=text, c=yaml");
        sync.eventually(
                () -> assertThat(sync.store.config().get("app-format/c").join().format())
                        .isEqualTo(ConfigFormat.YAML));
    }
}
