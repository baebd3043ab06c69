package dev.store.server.consul.model;

import com.linecorp.armeria.common.HttpData;
import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.Instances;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The names of Consul's adapter fields. Adapter fields are extra name-value pairs on an instance, node or check; these
 * hold the data that only Consul's API shows. A field is stored only if its value does not follow from the registry's
 * own fields. Any caller of {@code store.v1} can write adapter fields, so a malformed one reads as missing.
 */
public final class StoredFields {
    /** {@link #AGENT} or {@link #CATALOG}: the route that registered an instance or node. */
    public static final String SOURCE = "consul.source";

    public static final String AGENT = "agent";
    public static final String CATALOG = "catalog";

    /** The tags as JSON, if some are empty, repeated or have control characters. */
    static final String TAGS = "consul.tags";

    /** The entries of {@code Meta} that metadata cannot hold, as JSON. Also marks an empty {@code Meta}, which differs from null. */
    static final String META = "consul.meta";

    static final String TAGGED_ADDRESSES = "consul.taggedAddresses";
    static final String TAG_OVERRIDE = "consul.enableTagOverride";

    /** Marks a service that was registered with {@code Connect.Native}. */
    static final String CONNECT_NATIVE = "consul.connectNative";

    /** Marks a port that was taken from the URL in {@code Address}, so that {@code Port} is 0. */
    static final String PORT_FROM_URL = "consul.portFromUrl";

    /** A node's {@code ID}, {@code TaggedAddresses} and {@code Meta} as JSON, on its record or else on its instances. */
    public static final String NODE = "consul.node";

    public static final String CHECK_NAME = "consul.name";
    static final String CHECK_NOTES = "consul.notes";
    public static final String CHECK_TYPE = "consul.type";
    public static final String CHECK_DEFINITION = "consul.definition";
    static final String CHECK_OUTPUT_MAX = "consul.outputMaxSize";

    /** The metadata entry that says why an instance or node is in maintenance. */
    public static final String REASON = Instances.DRAIN_REASON;

    static final String HEARTBEAT = "heartbeat";

    /** The registry reserves the check name {@code heartbeat}, so a check with that id is stored under this one. */
    private static final String ESCAPED_HEARTBEAT = "consul/heartbeat";

    private StoredFields() {}

    public static String source(InstanceOrBuilder instance) {
        return instance.getAdapterFieldsOrDefault(SOURCE, "");
    }

    /** Whether Consul's API registered an instance, in this release or an earlier one. */
    public static boolean isFromConsul(Instance instance) {
        return !source(instance).isEmpty() || Instances.isFromReleasedConsul(instance);
    }

    /** Whether the agent's route registered an instance. An earlier release gave it its address as its node, cut to fit a name. */
    public static boolean isFromAgent(Instance instance) {
        String address = instance.getAddress();
        return source(instance).equals(AGENT)
                || (Instances.isFromReleasedConsul(instance)
                        && instance.getNode()
                                .equals(address.substring(
                                        0, Math.min(address.length(), Limits.DISCOVERY_NAME_CHARACTERS))));
    }

    /** The JSON object in a field; a missing node if there is none. */
    static JsonNode object(Map<String, String> fields, String name) {
        String text = fields.get(name);
        try {
            return text == null ? MissingNode.getInstance() : ConsulJson.read(HttpData.ofUtf8(text));
        } catch (ConsulException malformed) {
            return MissingNode.getInstance();
        }
    }

    /** The registry's name for a check id. */
    public static String checkName(String id) {
        return id.equals(HEARTBEAT) ? ESCAPED_HEARTBEAT : id;
    }

    public static String checkId(String name) {
        return name.equals(ESCAPED_HEARTBEAT) ? HEARTBEAT : name;
    }
}
