package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.common.HttpData;
import dev.store.api.Limits;
import dev.store.api.v1.KeyValue;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.GoDuration;
import dev.store.server.kernel.json.LenientJson;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The settings of a session, which are stored in a key on its lease.
 *
 * @param lockDelay as the client gave it; see {@link #effectiveLockDelay}
 * @param deletes whether its keys are deleted when it is invalidated; otherwise they are released
 * @param ttl as the client wrote it; empty or zero if the session needs no renewal
 */
public record SessionRecord(
        String name, String node, Duration lockDelay, boolean deletes, String ttl, SessionChecks checks) {
    private static final int MAX_NAME = 1_024;
    private static final Duration MAX_DELAY = Duration.ofSeconds(60);

    /** The TTL of the lease of a session without a TTL. The members renew such a lease. */
    public static final long PERMANENT_LEASE_MS =
            Limits.LEASE_TTL_MAX.minus(MAX_DELAY).toMillis();

    private static final Duration MIN_TTL = Duration.ofSeconds(10);
    private static final Duration MAX_TTL = Duration.ofDays(1);
    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(15);

    /** Consul waits this many TTLs for a renewal. Patroni depends on it, and asks for half of the time that it needs. */
    private static final int TTL_MULTIPLIER = 2;

    /** As in Consul, a numeric lock delay below this is in seconds, not in nanoseconds. */
    private static final long SECONDS_BELOW = 1_000;

    /** The session that a request asks for. Clients such as Patroni recognize Consul's errors by status 500 and their text. */
    public static SessionRecord requested(JsonNode body, String callerHost) {
        String node = name(body, "Node");
        Duration delay = delay(ConsulJson.field(body, "LockDelay"));
        String behavior = ConsulJson.text(body, "Behavior");
        if (!behavior.isEmpty() && !behavior.equals("release") && !behavior.equals("delete")) {
            throw new ConsulException(
                    500, "Invalid Behavior setting " + ConsulJson.quoteForError(behavior) + "; use release or delete");
        }
        return new SessionRecord(
                name(body, "Name"),
                node.isEmpty() ? callerHost : node,
                delay,
                behavior.equals("delete"),
                ttl(ConsulJson.text(body, "TTL")),
                SessionChecks.requested(body));
    }

    private static String name(JsonNode body, String field) {
        String text = ConsulJson.text(body, field);
        if (text.length() > MAX_NAME) {
            throw ConsulJson.typeError(field, ConsulJson.field(body, field), "at most " + MAX_NAME + " characters");
        }
        return text;
    }

    private static String ttl(String text) {
        Duration ttl = text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
        if (ttl == null) {
            throw new ConsulException(
                    500, "Session TTL " + ConsulJson.quoteForError(text) + " invalid: use a duration such as 30s");
        }
        if (!ttl.isZero() && (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0)) {
            throw new ConsulException(
                    500, "Invalid Session TTL '" + ttl.toNanos() + "', must be between [10s=24h0m0s]");
        }
        return text;
    }

    private static Duration delay(JsonNode given) {
        if (given.isMissingNode() || (given.isString() && given.asString().isEmpty())) {
            return DEFAULT_DELAY;
        }
        Duration delay = LenientJson.fitsLong(given)
                ? Duration.ofNanos(LenientJson.toLong(given))
                : GoDuration.parse(LenientJson.text(given));
        if (delay == null || delay.isNegative()) {
            throw ConsulJson.typeError("LockDelay", given, "a duration such as \"15s\"");
        }
        return delay.toNanos() < SECONDS_BELOW ? Duration.ofSeconds(delay.toNanos()) : delay;
    }

    /** The session that a key describes; null if a client of another interface has put something else there. */
    public static @Nullable SessionRecord parse(@Nullable SessionId id, KeyValue entry) {
        try {
            return id == null || id.lease() != entry.getLeaseId() ? null : of(entry);
        } catch (ConsulException e) {
            return null;
        }
    }

    public static SessionRecord of(KeyValue entry) {
        JsonNode stored = ConsulJson.read(HttpData.wrap(entry.getValue().toByteArray()));
        long ttlMillis = LenientJson.toLong(stored.path("TTLMillis"));
        return new SessionRecord(
                LenientJson.text(stored.path("Name")),
                LenientJson.text(stored.path("Node")),
                Duration.ofNanos(Math.max(0, LenientJson.toLong(stored.path("LockDelay")))),
                LenientJson.text(stored.path("Behavior")).equals("delete"),
                stored.hasNonNull("TTL") || ttlMillis == 0
                        ? stored.path("TTL").asString("")
                        : GoDuration.format(Duration.ofMillis(ttlMillis)),
                SessionChecks.stored(stored));
    }

    public SessionRecord dependingOnNode() {
        return new SessionRecord(name, node, lockDelay, deletes, ttl, new SessionChecks(checks.fields(), true));
    }

    /** The stored form. Earlier versions read {@code TTLMillis} and not {@code TTL}. */
    public ByteString value() {
        ObjectNode stored = settings(ConsulJson.object()).put("TTLMillis", ttlMillis());
        checks.store(stored);
        return ByteString.copyFrom(ConsulJson.write(stored, false));
    }

    /** How long no session can acquire a key that this session held when it was invalidated. */
    public Duration effectiveLockDelay() {
        return lockDelay.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : lockDelay;
    }

    /** The TTL of a lease that lasts for the lock delay, but at least the minimum lease TTL. */
    public long lockDelayLeaseMs() {
        return Math.max(Limits.LEASE_TTL_MIN.toMillis(), effectiveLockDelay().toMillis());
    }

    /** The TTL of the session's lease. */
    public long leaseMs() {
        return ttlMillis() == 0 ? PERMANENT_LEASE_MS : TTL_MULTIPLIER * ttlMillis();
    }

    public ObjectNode json(SessionId id, KeyValue entry) {
        ObjectNode json = settings(ConsulJson.object().put("ID", id.text()));
        json.setAll(checks.fields());
        return json.put("CreateIndex", entry.getCreateRevision()).put("ModifyIndex", entry.getModRevision());
    }

    private long ttlMillis() {
        return Objects.requireNonNullElse(GoDuration.parse(ttl), Duration.ZERO).toMillis();
    }

    private ObjectNode settings(ObjectNode json) {
        return json.put("Name", name)
                .put("Node", node)
                .put("LockDelay", lockDelay.toNanos())
                .put("Behavior", deletes ? "delete" : "release")
                .put("TTL", ttl);
    }
}
