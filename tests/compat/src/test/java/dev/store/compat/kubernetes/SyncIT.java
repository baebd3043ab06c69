package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.harness.Cluster;
import java.util.List;
import java.util.Map;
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
        sync.eventually(() -> assertThat(replica.log()).contains("import typo: RemovalDeferred"));
        assertThat(sync.instances("typo")).hasSize(1);

        sync.patch("services/typo", "{metadata: {annotations: null}}");
        sync.awaitInstances("typo-" + sync.namespace, "10.1.3.1");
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
}
