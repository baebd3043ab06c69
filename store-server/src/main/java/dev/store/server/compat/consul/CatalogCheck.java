package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.ReportedCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A check in a request to {@code catalog/register}. Its status and output hold until the next such request. Its {@code Definition} is
 * stored for external monitors and never run, as in Consul.
 *
 * @param serviceId empty for a check of the node
 */
record CatalogCheck(String id, String serviceId, JsonNode form) {
    private static final Set<String> FIELDS =
            Json.names("Node CheckID ID Name Status Notes Output ServiceID ServiceName"
                    + " ServiceTags Type Definition Namespace Partition CreateIndex ModifyIndex");
    private static final List<String> DURATIONS = List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter");
    private static final List<String> VALUES =
            List.of("HTTP TLSSkipVerify TLSServerName Header Method Body TCP TCPUseTLS OutputMaxSize GRPC GRPCUseTLS"
                    .split(" "));
    private static final Set<String> DEFINITION_FIELDS =
            Json.names(String.join(" ", DURATIONS) + " " + String.join(" ", VALUES) + " TTL");

    /**
     * The checks of a request.
     *
     * @param serviceId the id of the service in the request; empty if there is none
     */
    static List<CatalogCheck> all(JsonNode body, String node, String serviceId) {
        List<JsonNode> forms = new ArrayList<>(Registration.checks(body));
        int outside = forms.size();
        forms.addAll(Registration.checks(Json.part(body, "Service")));
        List<CatalogCheck> checks = new ArrayList<>();
        for (int i = 0; i < forms.size(); i++) {
            JsonNode form = forms.get(i);
            if (!Json.text(form, "Node").isEmpty() && !Json.text(form, "Node").equals(node)) {
                throw ConsulException.badRequest("Check.Node: " + Json.shown(Json.text(form, "Node"))
                        + " does not match node " + Json.shown(node));
            }
            String id = CheckForm.id(form, Json.text(form, "Name"));
            if (id.isEmpty() && serviceId.isEmpty()) {
                throw ConsulException.badRequest("Missing CheckID: a check needs a CheckID or a Name");
            }
            // Consul rejects these forms. Store accepts them as checks of the service, as earlier releases did.
            boolean ofService = id.isEmpty() || i >= outside || CheckForm.hasKind(form);
            String owner = Json.text(form, "ServiceID");
            checks.add(new CatalogCheck(
                    id.isEmpty() ? CheckForm.defaultId(serviceId, i, forms.size()) : id,
                    owner.isEmpty() && ofService ? serviceId : owner,
                    form));
        }
        return checks;
    }

    /** Adds the check to an instance or node, or replaces it there. */
    void addTo(InstanceEdit edit) {
        if (CheckForm.hasKind(form)) {
            edit.putCheck(CheckForm.of(form, id, edit.instance()));
            return;
        }
        Json.requireKnown(form, FIELDS);
        Check.Builder check = CheckForm.described(form, id)
                .setReported(ReportedCheck.getDefaultInstance())
                .putAdapterFields(StoredFields.CHECK_NAME, Json.text(form, "Name"))
                .putAdapterFields(StoredFields.CHECK_TYPE, type());
        ObjectNode definition = definition();
        if (!definition.isEmpty()) {
            check.putAdapterFields(StoredFields.CHECK_DEFINITION, definition.toString());
        }
        HealthStatus status = CheckForm.status(Json.text(form, "Status"));
        edit.putCheck(check.build());
        edit.setResult(
                check.getName(),
                status == HealthStatus.HEALTH_STATUS_UNSPECIFIED ? HealthStatus.HEALTH_STATUS_CRITICAL : status,
                Json.text(form, "Output"));
    }

    private ObjectNode definition() {
        JsonNode given = Json.part(form, "Definition");
        Json.requireKnown(given, DEFINITION_FIELDS);
        ObjectNode definition = Json.object();
        for (String name : DURATIONS) {
            if (!Json.duration(given, name).isZero()) {
                definition.put(name, GoDuration.format(Json.duration(given, name)));
            }
        }
        if (!Json.duration(given, "TTL").isZero()) {
            definition.put("TTL", Json.duration(given, "TTL").toNanos());
        }
        for (String name : VALUES) {
            if (!Json.isZero(Json.field(given, name))) {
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
            case "TLSSkipVerify", "TCPUseTLS", "GRPCUseTLS" -> BooleanNode.valueOf(Json.flag(definition, name));
            case "OutputMaxSize" -> IntNode.valueOf(Math.max(0, Json.number(definition, name)));
            case "Header" -> headers(Json.part(definition, name));
            default -> TextNode.valueOf(Json.text(definition, name));
        };
    }

    private static JsonNode headers(JsonNode given) {
        ObjectNode headers = Json.object();
        given.properties().stream().map(Map.Entry::getKey).sorted().forEach(name -> {
            ArrayNode values = headers.putArray(name);
            Json.list(given, name).forEach(value -> values.add(value.asText()));
        });
        return headers;
    }

    private String type() {
        if (!Json.text(form, "Type").isEmpty()) {
            return Json.text(form, "Type");
        }
        ObjectNode definition = definition();
        return Stream.of("GRPC", "HTTP", "TTL", "TCP")
                .filter(kind -> definition.has(kind) && (kind.equals("TTL") || definition.has("Interval")))
                .findFirst()
                .orElse("")
                .toLowerCase(Locale.ROOT);
    }
}
