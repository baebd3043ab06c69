package dev.store.cli.migration;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.HttpURLConnection;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;

/** The catalog of a Consul, or of one namespace of Store, through Consul's HTTP API. */
final class Catalog {
    private final ConsulApi api;

    Catalog(ConsulApi api) {
        this.api = api;
    }

    String address() {
        return api.address();
    }

    /** The index of the last change to any node, service or check. The filter keeps the responses empty. */
    long index() {
        return Stream.of("catalog/nodes", "catalog/services", "health/state/any")
                .mapToLong(path ->
                        Long.parseLong(api.get(path + "?consistent&node-meta=store-migrate:unused", api::index)))
                .max()
                .orElseThrow();
    }

    /** Whether ACLs are known to hide something. Older versions send no header, but always have the service of their servers. */
    boolean isHidden() {
        return Stream.of("catalog/nodes", "catalog/services")
                        .anyMatch(path -> api.get(
                                path,
                                response -> response.getResponseCode() == HttpURLConnection.HTTP_FORBIDDEN
                                        || ConsulApi.isFiltered(response)))
                || api.json(
                        "catalog/service/consul",
                        servers -> servers.getAsJsonArray().isEmpty());
    }

    /** The id of each node, which can be empty, by name. */
    SortedMap<String, String> nodeIds() {
        SortedMap<String, String> ids = CatalogNode.newMap();
        api.forEach(
                "catalog/nodes?consistent",
                node -> ids.put(CatalogEntries.text(node, "Node"), CatalogEntries.text(node, "ID")));
        return ids;
    }

    /**
     * The nodes without an agent. An agent removes all that it has not registered itself from its own node. Any client can register
     * the check {@code serfHealth}, so an agent must also be a member of the gossip pool.
     */
    Set<String> agentlessNodes() {
        Set<String> names = nodeIds().keySet();
        Set<String> checked = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        api.forEach("health/state/any?consistent", check -> {
            if (CatalogEntries.text(check, "CheckID").equals("serfHealth")) {
                checked.add(CatalogEntries.text(check, "Node"));
            }
        });
        api.forEach("agent/members?segment=_all", member -> {
            String name = CatalogEntries.text(member, "Name");
            if (checked.contains(name)) {
                names.remove(name);
            }
        });
        return names;
    }

    CatalogNode read(String name) {
        String path = "/node/" + ConsulApi.encode(name) + "?consistent";
        CatalogNode node = api.json("catalog" + path, json -> parse(name, json));
        LongAccumulator modified = new LongAccumulator(Math::max, node.modifyIndex());
        if (node.exists()) {
            api.forEach("health" + path, check -> {
                modified.accumulate(modifyIndex(check));
                check.remove("Node");
                // A check can name its service in another letter case.
                JsonObject service = node.services().get(CatalogEntries.text(check, "ServiceID"));
                if (service != null) {
                    check.add("ServiceID", service.get("ID"));
                }
                node.checks().put(CatalogEntries.text(check, "CheckID"), CatalogEntries.normalize(check));
            });
        }
        return new CatalogNode(
                name, node.createIndex(), modified.get(), node.details(), node.services(), node.checks());
    }

    private static long modifyIndex(JsonElement entry) {
        return Long.parseLong(CatalogEntries.text(entry.getAsJsonObject(), "ModifyIndex"));
    }

    private static CatalogNode parse(String name, JsonElement json) {
        JsonObject shown = json.isJsonNull() ? new JsonObject() : json.getAsJsonObject();
        JsonObject details = CatalogEntries.object(shown, "Node");
        // An unknown name can match the start of another node's id.
        if (!CatalogEntries.text(details, "Node").equalsIgnoreCase(name)) {
            return CatalogNode.absent(name);
        }
        SortedMap<String, JsonObject> services = CatalogNode.newMap();
        CatalogEntries.object(shown, "Services")
                .asMap()
                .forEach((id, service) -> services.put(id, CatalogEntries.normalize(service.getAsJsonObject())));
        return new CatalogNode(
                name,
                Long.parseLong(CatalogEntries.text(details, "CreateIndex")),
                CatalogEntries.object(shown, "Services").asMap().values().stream()
                        .mapToLong(Catalog::modifyIndex)
                        .reduce(modifyIndex(details), Math::max),
                CatalogEntries.normalize(details),
                services,
                CatalogNode.newMap());
    }

    /** Changes a node. No service appears before its checks and those of the node, so none looks healthier than it is. */
    void write(CatalogNode before, CatalogNode after) {
        if (!after.exists()) {
            deregister(before, "ServiceID", "");
            return;
        }
        if (before.isSpelledDifferentlyIn(after)) {
            deregister(before, "ServiceID", "");
            write(CatalogNode.absent(before.name()), after);
            return;
        }
        before.services().keySet().stream()
                .filter(id -> !after.services().containsKey(id))
                .forEach(id -> deregister(before, "ServiceID", id));
        if (!after.details().equals(before.details()) || !after.checksOf("").equals(before.checksOf(""))) {
            register(after, "");
        }
        after.services().forEach((id, service) -> {
            if (!service.equals(before.services().get(id))
                    || !after.checksOf(id).equals(before.checksOf(id))) {
                register(after, id);
            }
        });
        before.checks().keySet().stream()
                .filter(id -> !after.checks().containsKey(id))
                .forEach(id -> deregister(before, "CheckID", id));
    }

    /** Registers a service with its checks, or the node with its own if the id is empty. */
    private void register(CatalogNode node, String serviceId) {
        JsonObject body = node.details().deepCopy();
        body.add("NodeMeta", body.remove("Meta"));
        body.add("Service", node.services().get(serviceId));
        JsonArray checks = new JsonArray();
        node.checksOf(serviceId).forEach(checks::add);
        body.add("Checks", checks);
        api.put("catalog/register", body, "node " + node.name());
    }

    /** An empty id removes the whole node. */
    private void deregister(CatalogNode node, String field, String id) {
        JsonObject body = new JsonObject();
        body.addProperty("Node", node.name());
        body.addProperty(field, id);
        api.put("catalog/deregister", body, "node " + node.name());
    }
}
