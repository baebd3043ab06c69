package dev.store.server.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import dev.store.api.Limits;
import dev.store.api.v1.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a session beside its leases.
 *
 * @param lockDelay how long nobody gets its keys after it has ended without giving them back
 * @param deletes whether its keys are deleted with it; else they are given back
 * @param ttl how long it lives without a renewal; zero if it needs none
 * @param checks names of checks, which are only shown
 */
record SessionRecord(String name, String node, Duration lockDelay, boolean deletes, Duration ttl, List<String> checks) {
    private static final int MAX_NAME = 256;
    static final Duration MAX_DELAY = Duration.ofSeconds(60);
    private static final Duration MIN_TTL = Duration.ofSeconds(10);
    private static final Duration MAX_TTL = Duration.ofDays(1);
    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(15);

    /** Numbers below mean seconds, others nanoseconds. */
    private static final long SECONDS_BELOW = 1_000;

    /** What a request asks for. */
    static SessionRecord of(Ask ask) {
        JsonNode body = Json.read(ask.body());
        String node = Json.text(body, "Node");
        String behavior = Json.text(body, "Behavior");
        if (!List.of("", "release", "delete").contains(behavior)) {
            throw ConsulException.badRequest("Invalid Session Behavior " + Json.shown(behavior));
        }
        List<String> checks = new ArrayList<>();
        for (String field : List.of("NodeChecks", "Checks")) {
            Json.list(body, field).forEach(check -> checks.add(check.asText()));
        }
        if (checks.isEmpty()) {
            checks.add(Nodes.CHECK);
        }
        if (checks.size() > Limits.INSTANCE_TAGS
                || Json.text(body, "Name").length() > MAX_NAME
                || node.length() > MAX_NAME
                || checks.stream().anyMatch(check -> check.length() > MAX_NAME)) {
            throw ConsulException.badRequest("Request decode failed: a name, or the list of checks, is too long");
        }
        return new SessionRecord(
                Json.text(body, "Name"),
                node.isEmpty() ? ask.from() : node,
                delay(Json.field(body, "LockDelay")),
                behavior.equals("delete"),
                ttl(Json.text(body, "TTL")),
                checks);
    }

    private static Duration ttl(String text) {
        if (text.isEmpty()) {
            return Duration.ZERO;
        }
        Duration ttl = GoDuration.parse(text);
        if (ttl == null) {
            throw ConsulException.badRequest("Request TTL decode failed: invalid duration " + Json.shown(text));
        }
        if (!ttl.isZero() && (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0)) {
            throw ConsulException.badRequest(
                    "Invalid Session TTL '" + ttl.toNanos() + "', must be between [10s=24h0m0s]");
        }
        return ttl;
    }

    private static Duration delay(JsonNode given) {
        if (given.isMissingNode()) {
            return DEFAULT_DELAY;
        }
        Duration delay = given.isTextual()
                ? given.asText().isEmpty() ? DEFAULT_DELAY : GoDuration.parse(given.asText())
                : given.canConvertToLong() && given.asLong() >= 0
                        ? given.asLong() < SECONDS_BELOW
                                ? Duration.ofSeconds(given.asLong())
                                : Duration.ofNanos(given.asLong())
                        : null;
        if (delay == null) {
            throw Json.wrong("LockDelay", given, "a duration such as \"15s\"");
        }
        return delay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : delay;
    }

    /** The session that a key describes; null if a client of another interface has put something else there. */
    static @Nullable SessionRecord parse(KeyValue entry) {
        SessionId id = SessionId.parse(
                entry.getKey().substring(OwnKeys.SESSIONS.size()).toStringUtf8());
        try {
            return id == null || id.lease() != entry.getLeaseId() ? null : of(entry);
        } catch (ConsulException e) {
            return null;
        }
    }

    /** What a key says of a session. */
    static SessionRecord of(KeyValue entry) {
        JsonNode kept = Json.read(HttpData.wrap(entry.getValue().toByteArray()));
        List<String> checks = new ArrayList<>();
        kept.path("Checks").forEach(check -> checks.add(check.asText()));
        return new SessionRecord(
                kept.path("Name").asText(),
                kept.path("Node").asText(),
                Duration.ofNanos(kept.path("LockDelay").asLong()),
                kept.path("Behavior").asText().equals("delete"),
                Duration.ofMillis(kept.path("TTLMillis").asLong()),
                checks);
    }

    ByteString value() {
        ObjectNode kept = Json.object()
                .put("Name", name)
                .put("Node", node)
                .put("LockDelay", lockDelay.toNanos())
                .put("Behavior", behavior())
                .put("TTLMillis", ttl.toMillis());
        kept.set("Checks", Json.array(checks));
        return ByteString.copyFrom(Json.write(kept, false));
    }

    private String behavior() {
        return deletes ? "delete" : "release";
    }

    /** Time to live of the lease: a session without one lives for as long as a lease may. */
    long leaseMs() {
        return ttl.isZero() ? Limits.LEASE_TTL_MAX.minus(MAX_DELAY).toMillis() : ttl.toMillis();
    }

    ObjectNode json(KeyValue entry) {
        ObjectNode json = Json.object()
                .put("ID", entry.getKey().substring(OwnKeys.SESSIONS.size()).toStringUtf8())
                .put("Name", name)
                .put("Node", node)
                .put("LockDelay", lockDelay.toNanos())
                .put("Behavior", behavior())
                .put("TTL", ttl.isZero() ? "" : GoDuration.format(ttl));
        json.set("NodeChecks", Json.array(checks));
        json.putNull("ServiceChecks");
        return json.put("CreateIndex", entry.getCreateRevision()).put("ModifyIndex", entry.getModRevision());
    }
}
