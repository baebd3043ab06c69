package dev.store.server.dns;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import java.util.Map;
import java.util.TreeMap;
import org.xbill.DNS.Type;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads the Consul-specific fields of instances and nodes that affect DNS responses. Consul's HTTP API stores them as
 * adapter fields, which are extra name-value pairs.
 */
final class ConsulFields {
    private static final String SOURCE = "consul.source";
    private static final String TAGGED_ADDRESSES = "consul.taggedAddresses";
    private static final String NODE = "consul.node";
    private static final ObjectMapper JSON = JsonMappers.DEFAULT;

    private ConsulFields() {}

    /** Whether the instance was registered through Consul's API. */
    static boolean isFromConsul(InstanceState state) {
        return state.getInstance().containsAdapterFields(SOURCE)
                || Instances.isFromReleasedConsul(state.getInstance())
                || state.getFromInterface().equals("consul");
    }

    /** The address of an instance for a query type; empty if it uses that of its node. */
    static String serviceAddress(Instance instance, int type) {
        return choose(
                json(instance, TAGGED_ADDRESSES), type, Instances.hasOwnAddress(instance) ? instance.getAddress() : "");
    }

    /**
     * The address of a node for a query type.
     *
     * @param state an instance on the node, or the node's record
     */
    static String nodeAddress(InstanceState state, int type) {
        return choose(json(describingNode(state), NODE).path("TaggedAddresses"), type, Instances.nodeAddress(state));
    }

    /**
     * The metadata of a node.
     *
     * @param state an instance on the node, or the node's record
     */
    static Map<String, String> nodeMetadata(InstanceState state) {
        Instance source = describingNode(state);
        Map<String, String> metadata = new TreeMap<>(Instances.isNode(source) ? source.getMetadataMap() : Map.of());
        json(source, NODE)
                .path("Meta")
                .properties()
                .forEach(entry -> metadata.put(entry.getKey(), LenientJson.text(entry.getValue())));
        return metadata;
    }

    /**
     * The node record of an instance, or else the instance itself, which stores the details of a node that has no
     * record.
     */
    private static Instance describingNode(InstanceState state) {
        return state.hasNode() ? state.getNode().getInstance() : state.getInstance();
    }

    /** Tagged addresses give a host an address in each family. As in Consul, types other than A and AAAA prefer IPv6. */
    private static String choose(JsonNode tagged, int type, String fallback) {
        String ipv6 = type == Type.A ? "" : address(tagged.path("lan_ipv6"));
        String ipv4 = type == Type.AAAA ? "" : address(tagged.path("lan_ipv4"));
        return !ipv6.isEmpty() ? ipv6 : !ipv4.isEmpty() ? ipv4 : fallback;
    }

    /** The tagged address of a node is a string, and that of a service is an object. */
    private static String address(JsonNode tagged) {
        return (tagged.isObject() ? tagged.path("Address") : tagged).asString("");
    }

    private static JsonNode json(Instance instance, String field) {
        String text = instance.getAdapterFieldsOrDefault(field, "");
        try {
            return text.isEmpty() ? MissingNode.getInstance() : JSON.readTree(text);
        } catch (JacksonException e) {
            // A gRPC client can write any text into the field.
            return MissingNode.getInstance();
        }
    }
}
