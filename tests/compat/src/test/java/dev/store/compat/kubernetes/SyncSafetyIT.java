package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.store.api.access.Action;
import dev.store.api.access.Grant;
import dev.store.api.access.Kind;
import dev.store.api.access.Mode;
import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.network.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the sync under failovers and outages, and with flags that need a process of their own. */
class SyncSafetyIT {
    private static final String[] FLAGS = {"--to-kubernetes=*", "--config-groups=*", "--leader-ttl=3s", "--resync=1s"};

    private final Cluster cluster = Cluster.start(1, Map.of());
    private final SyncFixture sync = new SyncFixture(cluster);

    @BeforeEach
    void populateBothSides() {
        sync.deploy("web", "10.1.0.1");
        sync.register("db", "10.2.0.1");
        sync.publish("out/key", "x");
        sync.createConfigMap("out", "from-store", "{}");
        sync.createConfigMap("in", "to-store", "{key: x}");
        sync.awaitReadyEndpoints("web", "10.1.0.1");
    }

    @AfterEach
    void stop() {
        sync.close();
        cluster.close();
    }

    @Test
    void instancesFollowTheirPodsWithTheLastValidAnnotationsAlsoAfterARestart() {
        Map.of("weight", "30", "tags", "a,b", "meta-team", "pay")
                .forEach((name, value) -> sync.annotate("services/web", name, value));
        SyncReplica first = sync.start("east", FLAGS);
        sync.awaitInstances("web", "10.1.0.1");
        TestKubelet kubelet = sync.plane.kubelet();

        sync.annotate("services/web", "meta-team", "two\\nlines");
        sync.awaitEvent("web", "InvalidSetting", "line breaks");
        kubelet.setReady(sync.namespace, "web-0", false);
        sync.eventually(() -> assertThat(sync.store
                        .services()
                        .resolve(ServiceQuery.of("web"))
                        .join()
                        .instances())
                .isEmpty());

        first.close();
        Map.of("service", "a b", "weight", "heavy")
                .forEach((name, value) -> sync.annotate("services/web", name, value));
        SyncReplica second = sync.start("east", FLAGS);
        kubelet.remove(sync.namespace, "web-0");
        sync.awaitInstances("web");
        kubelet.runPod(sync.namespace, "web-1", Map.of("app", "web"), "10.1.0.2", "a");

        sync.awaitInstances("web", "10.1.0.2");
        ServiceInstance pod = sync.instances("web").get(0);
        assertThat(List.of(pod.weight(), pod.tags(), pod.metadata().getOrDefault("team", "")))
                .containsExactly(30, List.of("a", "b"), "pay");

        // Without an instance, nothing records the annotations.
        kubelet.remove(sync.namespace, "web-1");
        sync.awaitInstances("web");
        second.close();
        sync.annotate("services/web", "service", "web");
        var _ = sync.start("east", FLAGS);
        kubelet.runPod(sync.namespace, "web-2", Map.of("app", "web"), "10.1.0.3", "a");
        sync.awaitInstances("web", "10.1.0.3");
        sync.awaitEvent("web", "AnnotationIgnored", "store.dev/weight");
        assertThat(sync.instances("web").get(0).tags()).containsExactly("a", "b");
    }

    /** The tests of this package have a network namespace of their own. */
    @Test
    void theSyncStartsBesideTheZooKeeperPortOfALocalCluster() throws IOException {
        try (ServerSocket zooKeeper = new ServerSocket(7404, 1, InetAddress.getLoopbackAddress())) {
            SyncReplica replica = sync.startWithoutListen("east", 7405);

            sync.eventually(() -> assertThat(replica.status("/readyz")).isEqualTo(200));
            assertThat(replica.log()).contains("cannot listen on 127.0.0.1:7404", "using 127.0.0.1:7405");
        }
    }

    @Test
    void failoverAndStoreOutageWriteNothing() {
        SyncReplica leader = sync.start("east", FLAGS);
        awaitSynced();
        SyncReplica standby = sync.start("east", FLAGS);
        sync.eventually(() -> assertThat(standby.status("/readyz")).isEqualTo(200));
        sync.eventually(() ->
                assertThat(leader.metric("leader") + standby.metric("leader")).isOne());
        // This would start a loop if an exported Service could be imported.
        sync.patch("services/db", "{metadata: {labels: {'store.dev/sync': 'to-store'}}}");
        List<JsonObject> slices = sync.slices("db");
        List<ServiceInstance> instances = sync.instances("web");

        leader.close();
        sync.awaitRounds(standby, 1);
        assertThat(standby.metric("writes_total")).isZero();

        Node node = cluster.nodes().get(0);
        node.kill();
        sync.eventually(() -> assertThat(standby.metric("leader")).isZero());
        assertThat(standby.status("/readyz")).isEqualTo(503);
        assertThat(standby.status("/livez")).isEqualTo(200);
        long rounds = standby.metric("rounds_total");
        node.start();
        sync.awaitRounds(standby, rounds + 1);

        assertThat(standby.metric("writes_total")).isZero();
        assertThat(standby.log()).as("pods are not exported back").doesNotContain("NameConflict");
        assertThat(sync.slices("db")).isEqualTo(slices);
        assertThat(sync.instances("web")).isEqualTo(instances);
        assertThat(sync.store.services().names().join()).containsExactly("db", "web");
        changeBothSides();
        awaitChanges();
    }

    @Test
    void leaderThatCannotReachOneSideResigns() throws IOException {
        try (TcpProxy kubernetes = TcpProxy.to(URI.create(sync.api.url()).getPort());
                TcpProxy store =
                        TcpProxy.to(URI.create("//" + cluster.endpoints()).getPort())) {
            SyncReplica replica = sync.start(
                    sync.kubeconfigVia(kubernetes.endpoint()),
                    "east",
                    "--endpoints=" + store.endpoint(),
                    "--resign-after=2s",
                    "--leader-ttl=1h",
                    "--resync=1h");
            sync.awaitInstances("web", "10.1.0.1");

            // Open connections carry nothing, and new ones work.
            kubernetes.silence();
            sync.plane.kubelet().runPod(sync.namespace, "web-1", Map.of("app", "web"), "10.1.0.2", "a");
            sync.awaitInstances("web", "10.1.0.1", "10.1.0.2");
            assertThat(replica.log()).contains("resigning: cannot reach");

            kubernetes.hang(true);
            try (HeldLock successor = sync.store
                    .locks()
                    .lock(LockSpec.exclusive("kubernetes-sync.east"))
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join()) {
                sync.eventually(() -> assertThat(replica.status("/readyz")).isEqualTo(503));
            }
            kubernetes.hang(false);
            sync.eventually(() -> assertThat(replica.metric("leader")).isOne());

            store.hang(true);
            sync.eventually(() -> assertThat(replica.metric("leader")).isZero());
            assertThat(replica.metric("resignations_total")).isGreaterThanOrEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void apiServerRestartRemovesOnlyWhatWasDeleted() {
        sync.deploy("old", "10.1.0.9");
        SyncReplica replica =
                sync.start("east", "--to-kubernetes=db", "--config-groups=*", "--leader-ttl=10m", "--resync=1h");
        awaitSynced();
        sync.awaitInstances("old", "10.1.0.9");

        String version = sync.read("services")
                .getAsJsonObject("metadata")
                .get("resourceVersion")
                .getAsString();
        sync.plane.stopApiServer();
        try {
            sync.register("db", "10.2.0.2");
            sync.eventually(() -> assertThat(replica.log()).contains("paused"));
            sync.eventually(() -> assertThat(replica.status("/readyz")).isEqualTo(503));
            // The paused sync misses the deletion, and the second restart expires its resource versions.
            ChildProcesses.signal(replica.process().pid(), "STOP");
        } finally {
            sync.plane.startApiServer();
        }
        sync.api.delete(sync.path("services/old"));
        sync.plane.restartApiServer();
        sync.eventually(() -> assertThat(sync.api
                        .get(sync.path("services?watch=true&timeoutSeconds=1&resourceVersion=" + version))
                        .body())
                .contains("too old resource version", "410"));
        ChildProcesses.signal(replica.process().pid(), "CONT");

        sync.awaitInstances("old");
        changeBothSides();
        awaitChanges();
        assertThat(replica.log())
                .containsSubsequence("listed Services", "listed Services")
                .doesNotContain("deregister web", "delete ");
    }

    @Test
    @Tag("long")
    void twoClustersShareAStore() {
        try (SyncFixture west = new SyncFixture(cluster)) {
            west.deploy("front", "10.3.0.1");
            west.patch("services/front", "{metadata: {annotations: {'store.dev/service': web}}}");
            sync.installRole("");
            SyncReplica eastReplica = sync.start("east", "--target-namespace=" + sync.namespace, "--resync=1s");
            SyncReplica westReplica = west.start("west", FLAGS);
            // East watches all namespaces of the one API server, so it has a copy of west's pod under the same id.
            sync.eventually(() -> assertThat(sync.instances("web"))
                    .filteredOn(pod -> pod.address().equals("10.3.0.1"))
                    .extracting(ServiceInstance::node)
                    .containsExactly("east", "west"));
            west.eventually(() -> assertThat(west.slices("web").toString()).contains("10.1.0.1"));
            westReplica.close();

            west.api.delete(west.path("services/front"));
            sync.eventually(() -> assertThat(sync.instances("web"))
                    .filteredOn(pod -> pod.address().equals("10.3.0.1"))
                    .extracting(ServiceInstance::node)
                    .containsExactly("west"));
            sync.awaitRounds(eastReplica, eastReplica.metric("rounds_total") + 2);
            assertThat(sync.instances("web"))
                    .filteredOn(pod -> pod.node().equals("west"))
                    .hasSize(1);
            assertThat(west.exists("services/web")).isTrue();
        }
    }

    @Test
    @Tag("long")
    void dryRunOnlyLogs() {
        long revision =
                sync.store.services().resolve(ServiceQuery.of("db")).join().revision();
        SyncReplica replica = sync.start("east", "--dry-run", "--to-kubernetes=*", "--config-groups=*");
        sync.awaitRounds(replica, 1);
        assertThat(replica.log())
                .contains(
                        "would register web",
                        "would create Service",
                        "would create EndpointSlice",
                        "would publish in",
                        "would update ConfigMap");
        assertThat(sync.store.services().resolve(ServiceQuery.of("db")).join().revision())
                .isEqualTo(revision);
        assertThat(sync.exists("services/db")).isFalse();
        assertThat(sync.read("configmaps/out").has("data")).isFalse();
    }

    @Test
    @Tag("long")
    void stoppedLeaderResignsAndAMissingFlagRemovesOnlyWithinTheBudget() {
        sync.register("cache", "10.2.0.5");
        SyncReplica first = sync.start("east", "--to-kubernetes=*", "--leader-ttl=1h");
        sync.awaitReadyEndpoints("cache", "10.2.0.5");
        sync.awaitReadyEndpoints("db", "10.2.0.1");
        first.process().destroy();

        SyncReplica second = sync.start("east", "--max-removals=1");
        sync.awaitRounds(second, 1);
        assertThat(second.metric("removals_deferred_total")).isPositive();
        assertThat(Stream.of("services/db", "services/cache").filter(sync::exists))
                .hasSize(1);
    }

    @Test
    @Tag("long")
    void documentedGrantsSufficeAndTheTokenFileIsReadAgain() throws IOException {
        var access = sync.store.access();
        access.roles()
                .create(
                        "sync",
                        Grant.of(Kind.SERVICES, Action.READ, Action.WRITE, Action.MANAGE)
                                .in("shop"),
                        Grant.of(Kind.LOCKS, Action.READ, Action.WRITE)
                                .in("shop")
                                .on(Keys.prefix("kubernetes-sync.east")),
                        Grant.of(Kind.CONFIGURATION, Action.READ, Action.WRITE)
                                .in("shop")
                                .on(Keys.prefix("out/")))
                .join();
        String token = access.tokens().create("sync", "sync").join().secret();
        access.users().create("root", "test-password", "administrator").join();
        try (StoreClient admin = StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofMinutes(1))
                .login("root", "test-password")
                .build()) {
            admin.access().mode(Mode.ENFORCE).join();
        }
        Path file = Files.writeString(cluster.directory().resolve("token"), "expired");
        SyncReplica replica = sync.start("east", "--to-kubernetes=*", "--config-groups=*", "--token", "@" + file);
        sync.eventually(() -> assertThat(replica.log()).contains("UNAUTHENTICATED"));

        Files.writeString(file, token);
        sync.awaitReadyEndpoints("db", "10.2.0.1");
        sync.awaitData("out", "{key: x}");
        sync.awaitEvent("in", "Rejected", "PERMISSION_DENIED");
        sync.eventually(() -> assertThat(replica.log()).contains("register web", "protection threshold of web"));
        sync.eventually(() -> assertThat(replica.status("/readyz")).isEqualTo(200));
    }

    @Test
    @Tag("long")
    void serviceEntryIsAcceptedByTheCrdOfIstio() {
        sync.store
                .services()
                .register(SyncFixture.machine("Pay_API", "10.2.0.7")
                        .weight(30)
                        .region("eu")
                        .zone("a")
                        .version("1.2+7"))
                .join();
        SyncReplica replica = sync.start("east", "--to-istio=Pay*", "--resync=1s");
        // A missing CRD does not block the other directions.
        sync.awaitInstances("web", "10.1.0.1");
        sync.plane.installServiceEntryCrd();
        Supplier<JsonObject> spec = () -> sync.read("serviceentries/pay-api").getAsJsonObject("spec");
        sync.eventually(() -> assertThat(spec.get()).isEqualTo(SyncFixture.json("""
                {hosts: ['pay-api.shop.store'], location: MESH_EXTERNAL, resolution: STATIC,
                 ports: [{name: http, number: 8080, protocol: HTTP}],
                 endpoints: [{address: '10.2.0.7', ports: {http: 8080}, weight: 30, locality: 'eu/a', labels: {version: '1.2_7'}}]}
                """)));
        sync.awaitRounds(replica, replica.metric("rounds_total") + 2);
        assertThat(replica.log()).doesNotContain("update ServiceEntry");

        sync.store
                .services()
                .register(SyncFixture.machine("Pay_API", "10.2.0.7")
                        .port("sql", 5432)
                        .port("grpc-web", 81))
                .join();
        sync.awaitEvent("pay-api", "CapturesPort", "spec.addresses");
        sync.patch("serviceentries/pay-api", "{spec: {addresses: ['240.1.0.1'], exportTo: ['.']}}");
        sync.register("Pay_API", "pay.example.com");
        sync.eventually(
                () -> assertThat(spec.get().get("resolution").getAsString()).isEqualTo("DNS"));
        assertThat(spec.get().keySet()).contains("addresses", "exportTo");
        sync.awaitEvent("pay-api", "PortMissing", "grpc-web");
        Stream.of("10.2.0.7", "pay.example.com")
                .forEach(id ->
                        sync.store.services().deregister("Pay_API", "vm", id).join());
        sync.eventually(() -> assertThat(spec.get().get("endpoints")).isEqualTo(SyncFixture.json("[]")));
        assertThat(sync.read("serviceentries/pay-api").toString())
                .contains("store.dev/endpoints")
                .doesNotContain("distinct");
        sync.store.services().forget("Pay_API").join();
        sync.eventually(() -> assertThat(sync.list("serviceentries")).isEmpty());
    }

    /** An admission policy stands for Istio's webhook. */
    @Test
    @Tag("long")
    void anInstanceLeavesAServiceEntryWhoseUpdateIsRejected() {
        sync.plane.installServiceEntryCrd();
        String admission = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
        sync.api.create(admission + "ies", SyncFixture.json("""
                {metadata: {name: refuse}, spec: {
                  matchConstraints: {resourceRules: [
                    {apiGroups: ['networking.istio.io'], apiVersions: ['*'], operations: [UPDATE], resources: ['*']}]},
                  validations: [{expression: "object.spec.endpoints.all(e, e.address != '10.2.9.9')", message: refused}]}}
                """).toString());
        sync.api.create(
                admission + "ybindings",
                SyncFixture.json("{metadata: {name: refuse}, spec: {policyName: refuse, validationActions: [Deny]}}")
                        .toString());
        sync.register("db", "10.2.0.2");
        var _ = sync.start("east", "--to-istio=db");
        sync.eventually(
                () -> assertThat(sync.read("serviceentries/db").toString()).contains("10.2.0.1"));

        sync.register("db", "10.2.9.9");
        sync.awaitEvent("db", "Rejected", "refused");
        sync.store.services().deregister("db", "vm", "10.2.0.1").join();

        sync.eventually(
                () -> assertThat(sync.read("serviceentries/db").get("spec").toString())
                        .contains("10.2.0.2")
                        .doesNotContain("10.2.0.1"));
    }

    private void awaitSynced() {
        sync.awaitInstances("web", "10.1.0.1");
        sync.awaitReadyEndpoints("db", "10.2.0.1");
        sync.awaitEntries("in", "key");
        sync.awaitData("out", "{key: x}");
    }

    private void changeBothSides() {
        sync.plane.kubelet().runPod(sync.namespace, "web-1", Map.of("app", "web"), "10.1.0.2", "a");
        sync.register("db", "10.2.0.2");
        sync.publish("out/key", "y");
    }

    private void awaitChanges() {
        sync.awaitInstances("web", "10.1.0.1", "10.1.0.2");
        sync.awaitReadyEndpoints("db", "10.2.0.1", "10.2.0.2");
        sync.awaitData("out", "{key: y}");
    }
}
