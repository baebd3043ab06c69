package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * Reads the JSON of Curator's service discovery. Spring Cloud Zookeeper and Dubbo's application-level registration use the same
 * format, with metadata in the payload.
 */
final class CuratorJson {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_LEADING_BLANKS = 64;
    private static final String SPRING_STATUS = "instance_status";

    private CuratorJson() {}

    /** Holds the mapper, which a node without registrations never has to load. */
    private static final class Mapper {
        static final ObjectMapper JSON = JsonMappers.mapper(JsonMappers.limits().maxNestingDepth(MAX_DEPTH))
                .build();
    }

    /** Whether data starts like a JSON object. No other data can become an instance. */
    static boolean isObject(ByteString data) {
        for (int i = 0; i < Math.min(data.size(), MAX_LEADING_BLANKS); i++) {
            if (!Character.isWhitespace(data.byteAt(i))) {
                return data.byteAt(i) == '{';
            }
        }
        return false;
    }

    /** Translates the data of a node, or fails with {@code INVALID_ARGUMENT}. The registry still has to validate the result. */
    static Instance instance(String service, String id, ByteString data) {
        if (data.size() > Limits.INSTANCE_BYTES) {
            throw InstanceFields.invalid(
                    "data: " + data.size() + " bytes (expected: at most " + Limits.INSTANCE_BYTES + ")");
        }
        JsonNode json = isObject(data) ? parse(data.toStringUtf8()) : MissingNode.getInstance();
        if (!json.isObject()) {
            throw InstanceFields.invalid("the data is not a JSON object");
        }
        Map<String, String> metadata = new TreeMap<>();
        json.path("payload").path("metadata").properties().stream()
                .filter(entry ->
                        entry.getValue().isValueNode() && !entry.getValue().isNull())
                .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asString()));
        String status = metadata.getOrDefault(SPRING_STATUS, "");
        Instance.Builder instance = InstanceFields.at(service, text(json.path("address")))
                .setId(id)
                .setDraining(!LenientJson.toBoolean(json.path("enabled"), true)
                        || !(status.isBlank() || status.equalsIgnoreCase("UP")));
        InstanceFields.putMetadata(instance, metadata);
        if (metadata.keySet().stream().anyMatch(name -> name.startsWith("dubbo."))) {
            addDubboFields(instance, LenientJson.toInt(json.path("port")), metadata);
        } else {
            addPorts(instance, json);
            // The default weight of Spring Cloud LoadBalancer is 1.
            InstanceFields.setWeight(instance, metadata.getOrDefault("weight", ""), Instances.DEFAULT_WEIGHT);
        }
        return instance.build();
    }

    /** Spring's port serves HTTP. Curator itself does not say what a port serves. */
    private static void addPorts(Instance.Builder instance, JsonNode json) {
        int port = LenientJson.toInt(json.path("port"));
        int tlsPort = LenientJson.toInt(json.path("sslPort"));
        String protocol = text(json.path("payload").path("@class")).startsWith("org.springframework.") ? "http" : "";
        if (port != tlsPort) {
            InstanceFields.addPort(instance, protocol, port, protocol);
        }
        InstanceFields.addPort(instance, "https", tlsPort, "https");
    }

    /** The parameters of Dubbo's metadata service include the settings of the whole provider. */
    private static void addDubboFields(Instance.Builder instance, int port, Map<String, String> metadata) {
        JsonNode provider = parse(metadata.getOrDefault("dubbo.metadata-service.url-params", ""));
        boolean tls = LenientJson.toBoolean(provider.path("ssl-enabled"), false);
        JsonNode endpoints = parse(metadata.getOrDefault("dubbo.endpoints", ""));
        // The registered port comes first, which makes it the default port.
        for (boolean registered : new boolean[] {true, false}) {
            for (JsonNode endpoint : endpoints) {
                int number = LenientJson.toInt(endpoint.path("port"));
                if ((number == port) == registered && instance.getPortsCount() < Limits.INSTANCE_PORTS) {
                    InstanceFields.addDubboPort(instance, text(endpoint.path("protocol")), number, tls);
                }
            }
        }
        if (instance.getPortsCount() == 0) {
            InstanceFields.addPort(instance, "", port, "");
        }
        InstanceFields.setWeight(
                instance, metadata.getOrDefault("weight", LenientJson.text(provider.path("weight"))), 1);
    }

    private static String text(JsonNode value) {
        return value.stringValue("");
    }

    /** Returns a missing node for malformed JSON. */
    private static JsonNode parse(String text) {
        try {
            return Mapper.JSON.readTree(text);
        } catch (JacksonException e) {
            return MissingNode.getInstance();
        }
    }
}
