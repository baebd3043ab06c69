package dev.store.server.discovery.prometheus;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes instances in Prometheus' {@code http_sd} format: one target group per instance, with its address and, for
 * relabeling, all its attributes.
 *
 * <p>The metadata keys {@code prometheus_port}, {@code prometheus_path} and {@code prometheus_scheme} say where an
 * instance serves its metrics. The default is its port named {@code metrics}, or else its first port.
 */
final class TargetGroups {
    private static final String META = "__meta_store_";

    private final String namespace;

    TargetGroups(String namespace) {
        this.namespace = namespace;
    }

    JsonNode group(InstanceState state) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.putArray("targets").add(target(state.getInstance()));
        labels(state).forEach(json.putObject("labels")::put);
        return json;
    }

    static String target(Instance instance) {
        String host = instance.getAddress().contains(":") ? "[" + instance.getAddress() + "]" : instance.getAddress();
        String port = port(instance);
        return port.isEmpty() ? host : host + ":" + port;
    }

    private static String port(Instance instance) {
        String said = instance.getMetadataOrDefault("prometheus_port", "");
        String wanted = said.isEmpty() ? "metrics" : said;
        for (Port port : instance.getPortsList()) {
            if (port.getName().equals(wanted)) {
                return String.valueOf(port.getNumber());
            }
        }
        if (said.matches("[0-9]{1,5}")) {
            return said;
        }
        return instance.getPortsCount() == 0
                ? ""
                : String.valueOf(instance.getPorts(0).getNumber());
    }

    private Map<String, String> labels(InstanceState state) {
        Instance instance = state.getInstance();
        Map<String, String> labels = new TreeMap<>();
        // Metadata goes first, so that a built-in label with the same name overrides it.
        new TreeMap<>(instance.getMetadataMap())
                .forEach(
                        (name, value) -> labels.put(META + "metadata_" + name.replaceAll("[^A-Za-z0-9_]", "_"), value));
        labels.put(META + "namespace", namespace);
        labels.put(META + "service", instance.getService());
        labels.put(META + "node", instance.getNode());
        labels.put(META + "id", instance.getId());
        labels.put(META + "address", instance.getAddress());
        labels.put(
                META + "status",
                state.getStatus().name().replace("HEALTH_STATUS_", "").toLowerCase(Locale.ROOT));
        labels.put(META + "draining", String.valueOf(instance.getDraining()));
        labels.put(META + "version", instance.getVersion());
        labels.put(META + "zone", instance.getZone());
        labels.put(META + "region", instance.getRegion());
        // Surrounded by commas, so that a regular expression can match a whole tag.
        labels.put(
                META + "tags",
                instance.getTagsCount() == 0 ? "" : "," + String.join(",", instance.getTagsList()) + ",");
        put(labels, "__metrics_path__", instance.getMetadataOrDefault("prometheus_path", ""));
        put(labels, "__scheme__", instance.getMetadataOrDefault("prometheus_scheme", ""));
        return labels;
    }

    private static void put(Map<String, String> labels, String name, String value) {
        if (!value.isEmpty()) {
            labels.put(name, value);
        }
    }
}
