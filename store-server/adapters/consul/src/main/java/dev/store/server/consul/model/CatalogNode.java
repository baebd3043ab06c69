package dev.store.server.consul.model;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.json.LenientJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node as Consul shows it. Store keeps a separate record for a node only if the node was registered in the catalog,
 * or has node-level checks or maintenance mode. Otherwise the node's details come from a service instance that runs on
 * it.
 *
 * @param details its {@code ID}, {@code TaggedAddresses} and {@code Meta}, if it was registered in the catalog; else a
 *     missing node
 * @param agent whether it stands for a host with an agent, which has the check {@code serfHealth}
 * @param record null if it has none
 * @param created the revision that is shown as its index if it has no record
 */
public record CatalogNode(
        String name,
        String address,
        JsonNode details,
        boolean agent,
        @Nullable InstanceState record,
        long created) {
    /** The node that an instance is on, or the node whose record this is. */
    public static CatalogNode of(InstanceState state) {
        InstanceState record = Instances.isNode(state.getInstance()) ? state : state.hasNode() ? state.getNode() : null;
        Instance source = (record == null ? state : record).getInstance();
        return new CatalogNode(
                Instances.host(source),
                Instances.nodeAddress(state),
                StoredFields.object(source.getAdapterFieldsMap(), StoredFields.NODE),
                !StoredFields.source(source).equals(StoredFields.CATALOG),
                record,
                (record == null ? state : record).getCreateRevision());
    }

    /** The node of a host that has registered nothing. */
    public static CatalogNode ofHost(String address) {
        return new CatalogNode(address, address, MissingNode.getInstance(), true, null, 1);
    }

    /** Finds a node by name, ignoring case and considering only visible services; null if there is none. */
    public static @Nullable CatalogNode find(
            ServiceDirectory services, String namespace, String name, Predicate<String> visible) {
        return Stream.concat(
                        Stream.ofNullable(services.node(namespace, name)),
                        services.onHost(namespace, name).stream()
                                .filter(known -> visible.test(known.registered().getService())))
                .findFirst()
                .map(known -> of(known.state()))
                .orElse(null);
    }

    public String id() {
        return details.isMissingNode() && agent
                ? Nodes.id(name)
                : details.path("ID").asString("");
    }

    /** An object of strings, or null. */
    JsonNode meta() {
        return details.isMissingNode() && agent
                ? ConsulJson.object().put("consul-network-segment", "")
                : strings(details.path("Meta"));
    }

    JsonNode taggedAddresses() {
        if (!details.isMissingNode() || !agent) {
            return strings(details.path("TaggedAddresses"));
        }
        ObjectNode tagged = ConsulJson.object().put("lan", address).put("wan", address);
        String family = Nodes.family(address);
        return family.equals("name")
                ? tagged
                : tagged.put("lan_" + family, address).put("wan_" + family, address);
    }

    private static JsonNode strings(JsonNode object) {
        if (!object.isObject()) {
            return NullNode.getInstance();
        }
        ObjectNode strings = ConsulJson.object();
        object.properties().forEach(field -> strings.put(field.getKey(), LenientJson.text(field.getValue())));
        return strings;
    }

    /** Whether the node has all the metadata that the request's {@code node-meta} parameters name. */
    public boolean matchesNodeMeta(ConsulQueryParams params) {
        Map<String, String> wanted = new HashMap<>();
        for (String pair : params.values("node-meta")) {
            String[] parts = pair.split(":", 2);
            wanted.put(parts[0], parts.length == 1 ? "" : parts[1]);
        }
        return wanted.entrySet().stream()
                .allMatch(entry ->
                        entry.getValue().equals(meta().path(entry.getKey()).stringValue(null)));
    }

    /** The fields that a node and a row of {@code catalog/service} have in common. */
    ObjectNode commonFields(String datacenter) {
        return ConsulJson.object()
                .put("ID", id())
                .put("Node", name)
                .put("Address", address)
                .put("Datacenter", datacenter)
                .set("TaggedAddresses", taggedAddresses());
    }

    public ObjectNode json(String datacenter) {
        ObjectNode json = commonFields(datacenter).set("Meta", meta());
        return json.put("CreateIndex", created).put("ModifyIndex", record == null ? created : record.getModRevision());
    }

    /** The checks of the node itself, in the order of their ids. */
    public List<ObjectNode> checks() {
        List<ObjectNode> checks = new ArrayList<>(record == null ? List.of() : ConsulCheckJson.of(record));
        if (agent
                && checks.stream().noneMatch(check -> ConsulCheckJson.id(check).equals(Nodes.CHECK))) {
            checks.add(ConsulCheckJson.serfHealth(name, created));
            checks.sort(ConsulCheckJson.ORDER);
        }
        return checks;
    }
}
