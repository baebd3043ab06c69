package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The health checks that a session depends on.
 *
 * @param fields {@code NodeChecks}, {@code ServiceChecks} and the deprecated {@code Checks}, as Consul shows them
 * @param endsWithNode whether the session's node was registered in the catalog, so that its deregistration invalidates
 *     the session
 */
record SessionChecks(ObjectNode fields, boolean endsWithNode) {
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
        ObjectNode fields = Json.object();
        fields.set(NODE, deprecated.isEmpty() ? Json.array() : nodeChecks);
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
            return new SessionChecks(fields, session.path(WITH_NODE).asBoolean());
        }
        ObjectNode fields = Json.object();
        ArrayNode ids = fields.putArray(NODE);
        session.path(DEPRECATED).forEach(id -> ids.add(id.asText()));
        return new SessionChecks(fields.putNull(SERVICE), false);
    }

    void store(ObjectNode session) {
        session.set(DEPRECATED, Json.array(ids()));
        session.set(STORED, fields);
        session.put(WITH_NODE, endsWithNode);
    }

    /** Whether a change of the catalog can invalidate the session. */
    boolean isWatched() {
        return endsWithNode || !fallibleIds().isEmpty();
    }

    List<String> ids() {
        List<String> ids = new ArrayList<>();
        fields.path(DEPRECATED).forEach(id -> ids.add(id.asText()));
        fields.path(NODE).forEach(id -> ids.add(id.asText()));
        fields.path(SERVICE).forEach(check -> ids.add(check.path("ID").asText()));
        return ids;
    }

    /** The ids without {@code serfHealth}, which passes for every host. */
    List<String> fallibleIds() {
        return ids().stream().filter(id -> !id.equalsIgnoreCase(Nodes.CHECK)).toList();
    }

    private static ArrayNode defaults() {
        return Json.array(List.of(Nodes.CHECK));
    }

    private static JsonNode ids(JsonNode body, String field) {
        if (Json.field(body, field).isMissingNode()) {
            boolean isNull = body.properties().stream().map(Map.Entry::getKey).anyMatch(field::equalsIgnoreCase);
            return isNull ? NullNode.getInstance() : defaults();
        }
        JsonNode ids = Json.list(body, field);
        for (JsonNode id : ids) {
            if (!id.isTextual()) {
                throw Json.wrong(field, id, "string");
            }
        }
        return ids;
    }

    private static JsonNode serviceChecks(JsonNode body) {
        if (Json.field(body, SERVICE).isMissingNode()) {
            return NullNode.getInstance();
        }
        ArrayNode checks = Json.array();
        for (JsonNode check : Json.list(body, SERVICE)) {
            if (!check.isObject()) {
                throw Json.wrong(SERVICE, check, "an object with an ID");
            }
            checks.addObject().put("ID", Json.text(check, "ID")).put("Namespace", Json.text(check, "Namespace"));
        }
        return checks;
    }
}
