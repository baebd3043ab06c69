package dev.store.server.consul.model;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.kernel.json.LenientJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders an instance in the JSON formats in which Consul shows a service. */
public final class ConsulInstanceJson {
    /** The estimated JSON size of an instance in addition to its protobuf size. */
    public static final int OVERHEAD_BYTES = 1_200;

    /** Before feature level 5, a port that only a check uses is a port of the instance, with this prefix in its name. */
    public static final String CHECK_PORT = "check-";

    private final InstanceState state;
    private final String datacenter;
    private final Instance instance;
    private final Map<String, String> fields;

    public ConsulInstanceJson(InstanceState state, String datacenter) {
        this.datacenter = Instances.sourceRegion(state).orElse(datacenter);
        this.state = state;
        this.instance = state.getInstance();
        this.fields = instance.getAdapterFieldsMap();
    }

    /** The tags as they were registered, unless another interface has changed them since. */
    public static List<String> tags(Instance instance) {
        List<String> given = new ArrayList<>();
        StoredFields.object(instance.getAdapterFieldsMap(), StoredFields.TAGS)
                .path("Tags")
                .forEach(tag -> given.add(LenientJson.text(tag)));
        return !given.isEmpty()
                        && ServiceDefinitionTranslator.registryTags(given).equals(instance.getTagsList())
                ? given
                : instance.getTagsList();
    }

    /** Whether the instance has all of these tags, in any letter case. */
    public boolean hasTags(List<String> wanted) {
        return wanted.stream().allMatch(tag -> tags(instance).stream().anyMatch(tag::equalsIgnoreCase));
    }

    /** Whether all checks of the instance and of its node pass. */
    public boolean isPassing() {
        return !instance.getDraining() && state.getStatus() == HealthStatus.HEALTH_STATUS_PASSING;
    }

    public boolean isConnectNative() {
        return fields.containsKey(StoredFields.CONNECT_NATIVE);
    }

    private ObjectNode connect() {
        return isConnectNative() ? ConsulJson.object().put("Native", true) : ConsulJson.object();
    }

    private String address() {
        return fields.getOrDefault(Instances.CONSUL_ADDRESS, instance.getAddress());
    }

    private int port() {
        boolean none = instance.getPortsCount() == 0
                || instance.getPorts(0).getName().startsWith(CHECK_PORT)
                || fields.containsKey(StoredFields.PORT_FROM_URL);
        return none ? 0 : instance.getPorts(0).getNumber();
    }

    private ObjectNode meta() {
        Map<String, String> meta = new TreeMap<>(instance.getMetadataMap());
        meta.remove(StoredFields.REASON);
        StoredFields.object(fields, StoredFields.META)
                .properties()
                .forEach(entry -> meta.putIfAbsent(entry.getKey(), LenientJson.text(entry.getValue())));
        Map.of("version", instance.getVersion(), "zone", instance.getZone(), "region", instance.getRegion())
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        meta.putIfAbsent(name, value);
                    }
                });
        return ConsulJson.object(meta);
    }

    /** The catalog shows null for a service that was registered without {@code Meta}. */
    private JsonNode metaOrNull() {
        ObjectNode meta = meta();
        boolean omitted = fields.containsKey(StoredFields.SOURCE) && !fields.containsKey(StoredFields.META);
        return omitted && meta.isEmpty() ? NullNode.getInstance() : meta;
    }

    private ObjectNode weights() {
        return ConsulJson.object()
                .put("Passing", Instances.consulWeight(instance, false))
                .put("Warning", Instances.consulWeight(instance, true));
    }

    /** An agent adds the service's own IP address under the tags that are not given. */
    private void addTaggedAddresses(ObjectNode json, String name) {
        ObjectNode tagged = ConsulJson.object();
        String family = Nodes.family(address());
        if (!family.equals("name") && !StoredFields.source(instance).equals(StoredFields.CATALOG)) {
            tagged.putObject("lan_" + family).put("Address", address()).put("Port", port());
            tagged.putObject("wan_" + family).put("Address", address()).put("Port", port());
        }
        StoredFields.object(fields, StoredFields.TAGGED_ADDRESSES)
                .properties()
                .forEach(entry -> tagged.putObject(entry.getKey())
                        .put("Address", LenientJson.text(entry.getValue().path("Address")))
                        .put("Port", LenientJson.toInt(entry.getValue().path("Port"))));
        if (!tagged.isEmpty()) {
            json.set(name, tagged);
        }
    }

    private static ObjectNode noProxy() {
        ObjectNode proxy = ConsulJson.object();
        proxy.putObject("MeshGateway");
        proxy.putObject("Expose");
        return proxy;
    }

    /** The format of the agent's routes. */
    public ObjectNode agentService() {
        ObjectNode json = ConsulJson.object().put("ID", instance.getId()).put("Service", instance.getService());
        json.set("Tags", ConsulJson.array(tags(instance)));
        json.put("Address", address());
        addTaggedAddresses(json, "TaggedAddresses");
        json.set("Meta", meta());
        json.put("Port", port()).set("Weights", weights());
        if (isConnectNative()) {
            json.set("Connect", connect());
        }
        return json.put("EnableTagOverride", fields.containsKey(StoredFields.TAG_OVERRIDE))
                .put("Datacenter", datacenter);
    }

    /** The format of a service in {@code health/service} and {@code catalog/node}. */
    public ObjectNode service() {
        ObjectNode json = agentService().set("Meta", metaOrNull());
        json.set("Proxy", noProxy());
        json.set("Connect", connect());
        return json.put("CreateIndex", state.getCreateRevision()).put("ModifyIndex", state.getModRevision());
    }

    /** The format of an element of {@code catalog/service}. */
    public ObjectNode catalogService() {
        CatalogNode node = CatalogNode.of(state);
        ObjectNode json = node.commonFields(datacenter).set("NodeMeta", node.meta());
        json.put("ServiceKind", "").put("ServiceID", instance.getId()).put("ServiceName", instance.getService());
        json.set("ServiceTags", ConsulJson.array(tags(instance)));
        json.put("ServiceAddress", address());
        addTaggedAddresses(json, "ServiceTaggedAddresses");
        json.set("ServiceWeights", weights());
        json.set("ServiceMeta", meta());
        json.put("ServicePort", port())
                .put("ServiceEnableTagOverride", fields.containsKey(StoredFields.TAG_OVERRIDE))
                .set("ServiceProxy", noProxy());
        json.set("ServiceConnect", connect());
        return json.put("CreateIndex", state.getCreateRevision()).put("ModifyIndex", state.getModRevision());
    }

    /** The format of an element of {@code health/service}. */
    public ObjectNode health() {
        CatalogNode node = CatalogNode.of(state);
        ObjectNode json = ConsulJson.object().set("Node", node.json(datacenter));
        json.set("Service", service());
        json.putArray("Checks").addAll(node.checks()).addAll(ConsulCheckJson.of(state));
        return json;
    }
}
