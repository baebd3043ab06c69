package dev.store.bench.age;

import dev.store.api.client.StoreClient;
import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.HttpClients;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The requests that are timed on the leader of one cluster. Each returns whether its response was right. */
final class Probes implements AutoCloseable {
    private static final int FEW_KEYS = 10;
    private static final int MANY_KEYS = 10_000;

    private final Keys keys;
    private final HttpClients http;
    private final StoreClient client;
    private final Map<String, BooleanSupplier> byName = new LinkedHashMap<>();

    /** Connects to a cluster, given the result of {@link #prepare} for it. */
    Probes(Cluster cluster, long index) {
        String leader = cluster.endpoints().get(cluster.leader());
        keys = new Keys(leader);
        http = new HttpClients(List.of(leader), 1, 1);
        client = StoreClient.builder().endpoints(leader).build();
        // HTTP comes first, because a member closes a connection that stays silent.
        if (cluster instanceof LocalCluster) {
            get("Consul: poll a prefix", "/v1/kv/few/?recurse&index=" + index, "few/0");
            get("Consul: poll a key", "/v1/kv/few/0?index=" + index, "few/0");
            get("Consul: poll a service", "/v1/health/service/web?index=" + index, "web-1");
            get("Eureka: poll the registry", "/eureka/apps", "WEB");
            get("Spring: poll the configuration", "/spring/web/default", "blue");
            byName.put("Java: subscribe to a service", this::subscribe);
        }
        byName.put(
                "etcd: resume a watch of 10 keys",
                () -> keys.resume("few/", index).equals("few/0"));
        byName.put(
                "etcd: resume a watch of 10,000 keys",
                () -> keys.resume("many/", index).equals("many/0"));
        byName.put("etcd: list 10 keys among the deleted ones", () -> keys.list("queue/") == FEW_KEYS);
    }

    /**
     * Writes the data that the probes read, then the unrelated changes, and then one change for each probe.
     *
     * @return the revision before the unrelated changes, from which polls and watches continue
     */
    static long prepare(Cluster cluster, int changes) {
        try (Keys keys = new Keys(cluster.endpoints().get(cluster.leader()))) {
            keys.fill("few/", FEW_KEYS);
            keys.fill("many/", MANY_KEYS);
            keys.fill("queue/live-", FEW_KEYS);
            long index = keys.put("start").join();
            keys.turnOver("queue/done-", changes);
            keys.fill("few/", 1);
            keys.fill("many/", 1);
            if (cluster instanceof LocalCluster store) {
                store.store("config", "publish", "spring/web.properties", "color=blue");
                try (HttpClients http = new HttpClients(cluster.endpoints(), 1, 1)) {
                    String service = "{\"Name\": \"web\", \"ID\": \"web-1\", \"Address\": \"127.0.0.1\", \"Port\": 80}";
                    http.send(0, "PUT", "/v1/agent/service/register", service).join();
                }
            }
            return index;
        }
    }

    Map<String, BooleanSupplier> byName() {
        return byName;
    }

    private void get(String name, String path, String expected) {
        byName.put(
                name,
                () -> http.send(0, "GET", path, "")
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join()
                        .body()
                        .contains(expected));
    }

    private boolean subscribe() {
        CompletableFuture<Boolean> received = new CompletableFuture<>();
        try (var watch = client.services()
                .watch("web", update -> received.complete(update.toString().contains("web-1")))) {
            return received.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    @Override
    public void close() {
        client.close();
        http.close();
        keys.close();
    }
}
