package dev.store.server.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An instance as Consul's clients register it. */
final class Registration {
    /** Consul's default weight 1 is Store's default. */
    static final int WEIGHT = 100;

    private Registration() {}

    /**
     * Reads a service.
     *
     * @param node where it runs; empty means at its address
     * @param host address of who registers it, which counts if the service names none
     * @param extra checks beside those that it has itself
     */
    static Instance of(JsonNode service, String nameField, String node, String host, List<JsonNode> extra) {
        String name = Json.text(service, nameField);
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing service name");
        }
        String id = Json.text(service, "ID").isEmpty() ? name : Json.text(service, "ID");
        String given = Json.text(service, "Address");
        String address = given.isEmpty() ? host : given;
        Instance.Builder instance = Instance.newBuilder()
                .setService(name)
                .setId(id)
                .setNode(node.isEmpty() ? nodeAt(address) : node)
                .setAddress(address)
                .addAllTags(tags(service))
                .setWeight(weight(service))
                // Consul removes nothing by itself unless it is told to.
                .setDeregisterAfterMs(0);
        Json.texts(service, "Meta").forEach((key, value) -> {
            if (!key.equals(Shown.REASON)) {
                instance.putMetadata(key, value);
            }
        });
        int port = Json.number(service, "Port");
        if (port != 0) {
            instance.addPorts(Port.newBuilder().setNumber(port));
        }
        List<JsonNode> checks = new ArrayList<>(extra);
        if (!Json.field(service, "Check").isMissingNode()) {
            checks.add(Json.part(service, "Check"));
        }
        Json.list(service, "Checks").forEach(checks::add);
        for (int i = 0; i < checks.size(); i++) {
            CheckForm.add(instance, checks.get(i), i, checks.size());
        }
        return instance.build();
    }

    /** There is no agent that could say where it runs, and two hosts may use one id. */
    private static String nodeAt(String address) {
        return address.length() > Limits.DISCOVERY_NAME_CHARACTERS
                ? address.substring(0, Limits.DISCOVERY_NAME_CHARACTERS)
                : address;
    }

    private static Set<String> tags(JsonNode service) {
        Set<String> tags = new LinkedHashSet<>();
        for (JsonNode tag : Json.list(service, "Tags")) {
            if (!tag.isTextual() && !tag.isNull()) {
                throw Json.wrong("Tags", tag, "string");
            }
            if (!tag.asText("").isEmpty()) {
                tags.add(tag.textValue());
            }
        }
        return tags;
    }

    private static int weight(JsonNode service) {
        JsonNode weights = Json.part(service, "Weights");
        int passing = Json.field(weights, "Passing").isMissingNode() ? 1 : Json.number(weights, "Passing");
        if (passing < 0 || passing > 65_535) {
            throw ConsulException.badRequest("Invalid Weights.Passing: " + passing + " (expected: 1 to 65535)");
        }
        return Math.min(10_000, Math.max(1, passing) * WEIGHT);
    }

    /** Other metadata that nobody must see as Consul's. */
    static Map<String, String> shown(Map<String, String> metadata) {
        Map<String, String> shown = new java.util.TreeMap<>(metadata);
        shown.remove(Shown.REASON);
        return shown;
    }
}
