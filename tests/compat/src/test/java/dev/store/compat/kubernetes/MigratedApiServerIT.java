package dev.store.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.store.compat.clients.KubeApiServer;
import dev.store.compat.differential.etcd.RealEtcd;
import dev.store.compat.migration.MigrateCommand;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves a real kube-apiserver from a real etcd to Store. */
@Timeout(900)
class MigratedApiServerIT {
    private static final String SHOP = "/api/v1/namespaces/shop/";
    private static final String CONFIG_MAPS = SHOP + "configmaps";
    private static final String DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String CARTS = "/apis/example.com/v1/carts";

    /** The test's objects, and the server's own apart from those that it rewrites at each start, such as its lease. */
    private static final List<String> LISTS = List.of(
            CONFIG_MAPS,
            DEFINITIONS,
            CARTS,
            SHOP + "events",
            "/api/v1/secrets",
            "/api/v1/services",
            "/api/v1/namespaces",
            "/apis/rbac.authorization.k8s.io/v1/clusterroles",
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
            "/apis/rbac.authorization.k8s.io/v1/roles",
            "/apis/scheduling.k8s.io/v1/priorityclasses");

    @Test
    void theServerKeepsExactlyItsObjectsAndTheirResourceVersions(@TempDir Path directory) throws Exception {
        ControlPlane.requireOnlyLoopback();
        try (Cluster cluster = Cluster.start(1, Map.of())) {
            StoreCommand.Result certificates = cluster.command(directory)
                    .shell("bin/store cert ca --dir . && bin/store cert node api --address 127.0.0.1 --dir .");
            assertThat(certificates.exitCode()).as(certificates.output()).isZero();
            List<JsonElement> before;
            JsonObject listed;
            try (RealEtcd etcd = RealEtcd.start(directory)) {
                try (KubeApiServer api =
                        new KubeApiServer(directory, List.of("--etcd-servers=http://" + etcd.endpoint()))) {
                    fill(api);
                    before = objects(api);
                    listed = api.read(CONFIG_MAPS);
                }
                new MigrateCommand(cluster, "etcd", etcd.endpoint()).verified("");
            }

            try (KubeApiServer api =
                    new KubeApiServer(directory, List.of("--etcd-servers=http://" + cluster.endpoints()))) {
                assertThat(objects(api)).containsExactlyElementsOf(before);
                continueWith(api, listed);
                assertThat(api.post(SHOP + "services", service("second")).body())
                        .contains("already allocated");
            }
        }
    }

    /** Acts as a controller that has listed its objects before the move. */
    private static void continueWith(KubeApiServer api, JsonObject listed) {
        JsonObject known = listed.getAsJsonArray("items").get(0).getAsJsonObject();
        known.getAsJsonObject("data").addProperty("moved", "yes");
        String path = CONFIG_MAPS + "/"
                + known.getAsJsonObject("metadata").get("name").getAsString();
        try (Stream<JsonObject> events =
                api.watch(CONFIG_MAPS + "?resourceVersion=" + version(api.read(CONFIG_MAPS)))) {
            JsonObject updated = KubeApiServer.parse(api.send("PUT", path, "application/json", known.toString()));

            assertThat(version(updated)).isGreaterThan(version(listed));
            assertThat(events.findFirst().orElseThrow().get("object")).isEqualTo(updated);
        }
        assertThat(api.send("PUT", path, "application/json", known.toString()).statusCode())
                .as("a stale update")
                .isEqualTo(409);
    }

    private static void fill(KubeApiServer api) {
        api.create("/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
        api.create(DEFINITIONS, """
                {"metadata": {"name": "carts.example.com"},
                 "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "carts", "kind": "Cart"},
                          "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}""");
        api.create(SHOP + "services", service("first"));
        api.create(SHOP + "secrets", """
                {"metadata": {"name": "large"}, "stringData": {"key": "%s"}}""".formatted("x".repeat(900_000)));
        // An event is stored with a lease.
        api.create(SHOP + "events", """
                {"metadata": {"name": "opened"}, "involvedObject": {"namespace": "shop"}}""");
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int i = 0; i < 150; i++) {
            String name = "map-" + random.nextInt(50);
            String path = CONFIG_MAPS + "/" + name;
            if (random.nextInt(5) == 0) {
                api.delete(path);
            } else {
                api.apply(
                        path,
                        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "}\ndata: {step: '" + i + "'}");
            }
        }
        awaitServed(api, CARTS);
        api.apply(CARTS + "/first", "apiVersion: example.com/v1\nkind: Cart\nmetadata: {name: first}");
        awaitServed(api, "/api/v1/namespaces/default/services/kubernetes");
    }

    private static String service(String name) {
        return """
                {"metadata": {"name": "%s"}, "spec": {"clusterIP": "10.96.0.77", "ports": [{"port": 80}]}}""".formatted(name);
    }

    private static List<JsonElement> objects(KubeApiServer api) {
        List<JsonElement> objects = new ArrayList<>();
        for (String path : LISTS) {
            awaitServed(api, path);
            List<JsonElement> items = api.read(path).getAsJsonArray("items").asList();
            assertThat(items).as(path).isNotEmpty();
            objects.addAll(items);
        }
        return objects;
    }

    private static void awaitServed(KubeApiServer api, String path) {
        Await.until(Await.TIMEOUT, path, () -> api.get(path).statusCode() == 200);
    }

    private static long version(JsonObject object) {
        return object.getAsJsonObject("metadata").get("resourceVersion").getAsLong();
    }
}
