package dev.store.compat.differential.eureka;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Keeps a copy of the registry as Eureka's Java client does: it fetches everything once, and then applies deltas. */
final class CachingClient {
    private final EurekaHttp server;
    private final Map<String, JsonObject> copy = new TreeMap<>();

    CachingClient(EurekaHttp server) {
        this.server = server;
        apply(Documents.applications(server.send(EurekaRequest.get("apps"))));
    }

    /** Applies a delta, and returns the server's hash, the hash of the copy, and the copy. */
    List<String> refresh() {
        JsonObject delta = Documents.applications(server.send(EurekaRequest.get("apps/delta")));
        apply(delta);
        Map<String, Integer> counts = new TreeMap<>();
        copy.values().forEach(instance -> counts.merge(instance.get("status").getAsString(), 1, Integer::sum));
        return List.of(
                delta.get("apps__hashcode").getAsString(),
                counts.entrySet().stream()
                        .map(count -> count.getKey() + "_" + count.getValue() + "_")
                        .collect(Collectors.joining()),
                copy.values().stream().map(one -> Documents.print("", one)).collect(Collectors.joining("\n")));
    }

    private void apply(JsonObject applications) {
        for (JsonObject instance : Documents.instances(applications)) {
            String key =
                    instance.get("app") + "/" + instance.get(instance.has("instanceId") ? "instanceId" : "hostName");
            if (instance.get("actionType").getAsString().equals("DELETED")) {
                copy.remove(key);
            } else {
                copy.put(key, instance);
            }
        }
    }
}
