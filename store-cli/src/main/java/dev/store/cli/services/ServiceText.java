package dev.store.cli.services;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.cli.print.Json;
import dev.store.cli.print.Origin;
import dev.store.cli.print.Text;
import java.util.Locale;
import java.util.TreeMap;

/** Formats service instances and health checks as text and as JSON. */
final class ServiceText {
    private ServiceText() {}

    /** Formats a health status. */
    static String status(HealthStatus status) {
        return status.name().replace("HEALTH_STATUS_", "").toLowerCase(Locale.ROOT);
    }

    /** Parses a health status. */
    static HealthStatus status(String option, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "passing" -> HealthStatus.HEALTH_STATUS_PASSING;
            case "warning" -> HealthStatus.HEALTH_STATUS_WARNING;
            case "critical" -> HealthStatus.HEALTH_STATUS_CRITICAL;
            default ->
                throw new IllegalArgumentException(
                        option + ": \"" + text + "\" (expected: passing, warning or critical)");
        };
    }

    /** Formats the address with the main port, followed by the named ports. */
    static String address(Instance instance) {
        StringBuilder text = new StringBuilder(
                instance.getPortsCount() > 0 && instance.getAddress().contains(":")
                        ? "[" + instance.getAddress() + "]"
                        : instance.getAddress());
        for (int i = 0; i < instance.getPortsCount(); i++) {
            Port port = instance.getPorts(i);
            text.append(i == 0 ? ":" : " " + port.getName() + ":").append(port.getNumber());
        }
        return text.toString();
    }

    /** Formats the health status and whether the instance is draining. */
    static String condition(InstanceState state) {
        boolean byNode = state.getStatus() != HealthStatus.HEALTH_STATUS_PASSING
                && state.getStatus() == state.getNode().getStatus();
        return status(state.getStatus())
                + (byNode ? " (node)" : "")
                + (state.getInstance().getDraining() ? ", draining" : "")
                + (state.getDrainedByNode() ? " (node)" : "");
    }

    /** Formats the time since a timestamp. */
    static String age(long sinceMillis) {
        return Text.duration(Math.max(0, System.currentTimeMillis() - sinceMillis));
    }

    /** Returns the load-balancing weight, which defaults to 100. */
    static long weight(Instance instance) {
        return instance.getWeight() == 0 ? 100 : instance.getWeight();
    }

    /** Writes the fields of an instance into the current JSON object. */
    static Json instance(Json json, InstanceState state) {
        Instance instance = state.getInstance();
        json.field("service", instance.getService())
                .field("node", instance.getNode())
                .field("id", instance.getId())
                .field("address", instance.getAddress())
                .array("ports");
        for (Port port : instance.getPortsList()) {
            json.object()
                    .field("name", port.getName())
                    .field("number", port.getNumber())
                    .field("protocol", port.getProtocol())
                    .endObject();
        }
        json.endArray()
                .field("version", instance.getVersion())
                .field("zone", instance.getZone())
                .field("region", instance.getRegion())
                .field("weight", weight(instance))
                .field("draining", instance.getDraining())
                .field("drained_by_operator", state.getOverride().getDraining())
                .field("weighted_by_operator", state.getOverride().getWeight() != 0)
                .field("ttl_ms", instance.getTtlMs())
                .array("tags");
        instance.getTagsList().forEach(json::element);
        json.endArray().object("metadata");
        new TreeMap<>(instance.getMetadataMap()).forEach(json::field);
        json.endObject()
                .field("status", status(state.getStatus()))
                .field("since_ms", state.getSinceMs())
                .array("checks");
        for (CheckState check : state.getChecksList()) {
            check(json.object(), check).endObject();
        }
        if (state.hasNode()) {
            json.endArray().array("node_checks");
            state.getNode()
                    .getChecksList()
                    .forEach(check -> check(json.object(), check).endObject());
        }
        Origin origin = Origin.of(state.getModifiedBy(), state.getFromAddress(), state.getFromInterface());
        json.endArray()
                .field("create_revision", state.getCreateRevision())
                .field("mod_revision", state.getModRevision())
                .field("registered_at_ms", state.getRegisteredAtMs())
                .field("modified_by", origin.principal());
        return origin.fields(json);
    }

    /** Writes the fields of a check into the current JSON object. */
    static Json check(Json json, CheckState check) {
        return json.field("name", check.getName())
                .field("status", status(check.getStatus()))
                .field("output", check.getOutput())
                .field("since_ms", check.getSinceMs());
    }
}
