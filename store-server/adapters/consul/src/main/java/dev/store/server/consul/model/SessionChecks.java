package dev.store.server.consul.model;

import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.kernel.json.LenientJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The health checks that a session depends on.
 *
 * @param fields {@code NodeChecks}, {@code ServiceChecks} and the deprecated {@code Checks}, as Consul shows them
 * @param dependsOnNode whether the session's node was registered in the catalog, so that its deregistration invalidates
 *     the session
 */
public record SessionChecks(ObjectNode fields, boolean dependsOnNode) {
    private static final int MAX_CHECKS = 64;
    private static final int MAX_ID = 1_024;
    private static final String NODE = "NodeChecks";
    private static final String SERVICE = "ServiceChecks";
    private static final String DEPRECATED = "Checks";
    private static final String STORED = "CheckFields";
    private static final String WITH_NODE = "EndsWithNode";

    /**
     * Reads a request by Consul's rules. {@code Checks} and {@code NodeChecks} both default to {@code serfHealth}, and an empty list in
     * either one also switches off the other.
     */
    static SessionChecks requested(JsonNode body) {
        JsonNode nodeChecks = ids(body, NODE);
        JsonNode deprecated = ids(body, DEPRECATED);
        ObjectNode fields = ConsulJson.object();
        fields.set(NODE, deprecated.isEmpty() ? ConsulJson.array() : nodeChecks);
        fields.set(SERVICE, serviceChecks(body));
        if (!deprecated.isEmpty() && !nodeChecks.isEmpty() && !deprecated.equals(defaults())) {
            fields.set(DEPRECATED, deprecated);
        }
        SessionChecks checks = new SessionChecks(fields, false);
        List<String> ids = checks.ids();
        if (ids.size() > MAX_CHECKS || ids.stream().anyMatch(id -> id.length() > MAX_ID)) {
            throw ConsulException.badRequest("Checks, NodeChecks and ServiceChecks: at most " + MAX_CHECKS + " ids of "
                    + MAX_ID + " characters are allowed");
        }
        return checks;
    }

    /** Reads a stored session. Earlier versions stored only the ids. */
    static SessionChecks stored(JsonNode session) {
        if (session.path(STORED) instanceof ObjectNode fields) {
            return new SessionChecks(fields, LenientJson.toBoolean(session.path(WITH_NODE), false));
        }
        ObjectNode fields = ConsulJson.object();
        ArrayNode ids = fields.putArray(NODE);
        session.path(DEPRECATED).forEach(id -> ids.add(LenientJson.text(id)));
        return new SessionChecks(fields.putNull(SERVICE), false);
    }

    void store(ObjectNode session) {
        session.set(DEPRECATED, ConsulJson.array(ids()));
        session.set(STORED, fields);
        session.put(WITH_NODE, dependsOnNode);
    }

    /** Whether a change of the catalog can invalidate the session. */
    public boolean isWatched() {
        return dependsOnNode || !fallibleIds().isEmpty();
    }

    List<String> ids() {
        List<String> ids = new ArrayList<>();
        fields.path(DEPRECATED).forEach(id -> ids.add(LenientJson.text(id)));
        fields.path(NODE).forEach(id -> ids.add(LenientJson.text(id)));
        fields.path(SERVICE).forEach(check -> ids.add(LenientJson.text(check.path("ID"))));
        return ids;
    }

    /** The ids without {@code serfHealth}, which passes for every host. */
    public List<String> fallibleIds() {
        return ids().stream().filter(id -> !id.equalsIgnoreCase(Nodes.CHECK)).toList();
    }

    private static ArrayNode defaults() {
        return ConsulJson.array(List.of(Nodes.CHECK));
    }

    private static JsonNode ids(JsonNode body, String field) {
        if (ConsulJson.field(body, field).isMissingNode()) {
            boolean isNull = body.properties().stream().map(Map.Entry::getKey).anyMatch(field::equalsIgnoreCase);
            return isNull ? NullNode.getInstance() : defaults();
        }
        JsonNode ids = ConsulJson.list(body, field);
        for (JsonNode id : ids) {
            if (!id.isString()) {
                throw ConsulJson.typeError(field, id, "string");
            }
        }
        return ids;
    }

    private static JsonNode serviceChecks(JsonNode body) {
        if (ConsulJson.field(body, SERVICE).isMissingNode()) {
            return NullNode.getInstance();
        }
        ArrayNode checks = ConsulJson.array();
        for (JsonNode check : ConsulJson.list(body, SERVICE)) {
            if (!check.isObject()) {
                throw ConsulJson.typeError(SERVICE, check, "an object with an ID");
            }
            checks.addObject()
                    .put("ID", ConsulJson.text(check, "ID"))
                    .put("Namespace", ConsulJson.text(check, "Namespace"));
        }
        return checks;
    }
}
