package dev.store.server.keys.audit;

import com.google.protobuf.Message;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The audit line of one call. docs/reference/audit-log.md describes its fields, whose names must stay compatible with
 * released versions.
 */
record AuditLine(
        Instant time,
        Event event,
        Caller caller,
        String method,
        String decision,
        @Nullable Message request,
        long revision,
        String reason) {
    private static final int MAX_CHARACTERS = 1_024;

    /** The kind of a line. */
    enum Event {
        /** A call that was denied. */
        REFUSED("refused"),
        /** A password was exchanged for a token. */
        LOGIN("login"),
        /** A password check failed. */
        LOGIN_FAILED("login-failed"),
        /** A caller revoked its own login token. */
        LOGOUT("logout"),
        /** An administrative action. */
        ACT("act"),
        /** An ordinary write. */
        CHANGE("change"),
        /** The content of a secret entry was read. */
        REVEAL("reveal");

        private final String word;

        Event(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }
    }

    static AuditLine done(Event event, Caller caller, String method, Message request, long revision) {
        return new AuditLine(Instant.now(), event, caller, method, "allowed", request, revision, "");
    }

    /** @param definite false if the request may have taken effect nevertheless */
    static AuditLine failed(
            Event event, Caller caller, String method, Message request, String reason, boolean definite) {
        String decision = definite ? "failed" : "unknown";
        return new AuditLine(Instant.now(), event, caller, method, decision, request, 0, reason);
    }

    static AuditLine refused(Event event, Caller caller, String method, String reason) {
        return new AuditLine(Instant.now(), event, caller, method, "refused", null, 0, truncate(reason));
    }

    String principal() {
        return caller.principal().isEmpty() ? AccessTable.ANONYMOUS : truncate(caller.principal());
    }

    /** The line, including its line break. */
    String text() {
        return JsonLine.of(time, event.word, json -> {
            json.writeStringProperty("principal", principal());
            json.writeStringProperty("address", caller.address());
            json.writeStringProperty("interface", caller.via());
            writeMethod(json);
            json.writeStringProperty("decision", decision);
            if (request != null) {
                json.writeName("what");
                RequestNames.write(json, request);
                if (event == Event.ACT && RequestNames.setsPassword(request)) {
                    json.writeBooleanProperty("sets_password", true);
                }
            }
            if (revision != 0) {
                json.writeNumberProperty("revision", revision);
            }
            if (!reason.isEmpty()) {
                json.writeStringProperty("reason", truncate(reason));
            }
        });
    }

    /** The method is what the client called: its HTTP route, unless the route is only the JSON form of an etcd method. */
    private void writeMethod(JsonGenerator json) {
        String route = caller.route();
        boolean translated = !route.isEmpty() && !caller.via().equals(Caller.ETCD);
        json.writeStringProperty("method", truncate(translated ? route : method));
        if (!route.isEmpty()) {
            json.writeStringProperty("route", truncate(route));
        }
        if (translated && !method.equals(route)) {
            json.writeStringProperty("rpc", truncate(method));
        }
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
    }
}
