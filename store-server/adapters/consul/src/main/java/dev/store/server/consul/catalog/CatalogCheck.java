package dev.store.server.consul.catalog;

import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ReportedCheck;
import dev.store.server.consul.model.CheckTranslator;
import dev.store.server.consul.model.ServiceDefinitionTranslator;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.GoDuration;
import dev.store.server.kernel.json.LenientJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A health check in a request to Consul's {@code catalog/register}. Its status and output stay unchanged until the next
 * such request. Its {@code Definition} is stored for external monitors and never run, as in Consul.
 *
 * @param serviceId empty for a check of the node
 */
public record CatalogCheck(String id, String serviceId, JsonNode json) {
    private static final Set<String> FIELDS =
            ConsulJson.names("Node CheckID ID Name Status Notes Output ServiceID ServiceName"
                    + " ServiceTags Type Definition Namespace Partition CreateIndex ModifyIndex");
    private static final List<String> DURATIONS = List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter");
    private static final List<String> VALUES =
            List.of("HTTP TLSSkipVerify TLSServerName Header Method Body TCP TCPUseTLS OutputMaxSize GRPC GRPCUseTLS"
                    .split(" "));
    private static final Set<String> DEFINITION_FIELDS =
            ConsulJson.names(String.join(" ", DURATIONS) + " " + String.join(" ", VALUES) + " TTL");

    /**
     * The checks of a request.
     *
     * @param serviceId the id of the service in the request; empty if there is none
     */
    public static List<CatalogCheck> all(JsonNode body, String node, String serviceId) {
        List<JsonNode> definitions = new ArrayList<>(ServiceDefinitionTranslator.checks(body));
        int outside = definitions.size();
        definitions.addAll(ServiceDefinitionTranslator.checks(ConsulJson.objectField(body, "Service")));
        List<CatalogCheck> checks = new ArrayList<>();
        for (int i = 0; i < definitions.size(); i++) {
            JsonNode json = definitions.get(i);
            if (!ConsulJson.text(json, "Node").isEmpty()
                    && !ConsulJson.text(json, "Node").equals(node)) {
                throw ConsulException.badRequest(
                        "Check.Node: " + ConsulJson.quoteForError(ConsulJson.text(json, "Node"))
                                + " does not match node " + ConsulJson.quoteForError(node));
            }
            String id = CheckTranslator.id(json, ConsulJson.text(json, "Name"));
            if (id.isEmpty() && serviceId.isEmpty()) {
                throw ConsulException.badRequest("Missing CheckID: a check needs a CheckID or a Name");
            }
            // Consul rejects these forms. Store accepts them as checks of the service, as earlier releases did.
            boolean ofService = id.isEmpty() || i >= outside || CheckTranslator.hasKind(json);
            String owner = ConsulJson.text(json, "ServiceID");
            checks.add(new CatalogCheck(
                    id.isEmpty() ? CheckTranslator.defaultId(serviceId, i, definitions.size()) : id,
                    owner.isEmpty() && ofService ? serviceId : owner,
                    json));
        }
        return checks;
    }

    /** Adds the check to an instance or node, or replaces it there. */
    public void addTo(InstanceEdit edit) {
        if (CheckTranslator.hasKind(json)) {
            edit.putCheck(CheckTranslator.of(json, id, edit.instance()));
            return;
        }
        ConsulJson.requireKnown(json, FIELDS);
        Check.Builder check = CheckTranslator.withDescription(json, id)
                .setReported(ReportedCheck.getDefaultInstance())
                .putAdapterFields(StoredFields.CHECK_NAME, ConsulJson.text(json, "Name"))
                .putAdapterFields(StoredFields.CHECK_TYPE, type());
        ObjectNode definition = definition();
        if (!definition.isEmpty()) {
            check.putAdapterFields(StoredFields.CHECK_DEFINITION, definition.toString());
        }
        HealthStatus status = CheckTranslator.status(ConsulJson.text(json, "Status"));
        edit.putCheck(check.build());
        edit.setResult(
                check.getName(),
                status == HealthStatus.HEALTH_STATUS_UNSPECIFIED ? HealthStatus.HEALTH_STATUS_CRITICAL : status,
                ConsulJson.text(json, "Output"));
    }

    private ObjectNode definition() {
        JsonNode given = ConsulJson.objectField(json, "Definition");
        ConsulJson.requireKnown(given, DEFINITION_FIELDS);
        ObjectNode definition = ConsulJson.object();
        for (String name : DURATIONS) {
            if (!ConsulJson.duration(given, name).isZero()) {
                definition.put(name, GoDuration.format(ConsulJson.duration(given, name)));
            }
        }
        if (!ConsulJson.duration(given, "TTL").isZero()) {
            definition.put("TTL", ConsulJson.duration(given, "TTL").toNanos());
        }
        for (String name : VALUES) {
            if (!ConsulJson.isZero(ConsulJson.field(given, name))) {
                definition.set(name, typed(given, name));
            }
        }
        return definition;
    }

    /**
     * Converts a field to Consul's type for it. A value of another type would keep Go clients from decoding any list
     * that has this check.
     */
    private static JsonNode typed(JsonNode definition, String name) {
        return switch (name) {
            case "TLSSkipVerify", "TCPUseTLS", "GRPCUseTLS" -> BooleanNode.valueOf(ConsulJson.flag(definition, name));
            case "OutputMaxSize" -> IntNode.valueOf(Math.max(0, ConsulJson.number(definition, name)));
            case "Header" -> headers(ConsulJson.objectField(definition, name));
            default -> StringNode.valueOf(ConsulJson.text(definition, name));
        };
    }

    private static JsonNode headers(JsonNode given) {
        ObjectNode headers = ConsulJson.object();
        given.properties().stream().map(Map.Entry::getKey).sorted().forEach(name -> {
            ArrayNode values = headers.putArray(name);
            ConsulJson.list(given, name).forEach(value -> values.add(LenientJson.text(value)));
        });
        return headers;
    }

    private String type() {
        if (!ConsulJson.text(json, "Type").isEmpty()) {
            return ConsulJson.text(json, "Type");
        }
        ObjectNode definition = definition();
        return Stream.of("GRPC", "HTTP", "TTL", "TCP")
                .filter(kind -> definition.has(kind) && (kind.equals("TTL") || definition.has("Interval")))
                .findFirst()
                .orElse("")
                .toLowerCase(Locale.ROOT);
    }
}
