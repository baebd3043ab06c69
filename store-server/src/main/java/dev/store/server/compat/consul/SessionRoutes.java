package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.protobuf.ByteString;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.TxnRequest;
import dev.store.server.core.http.PermissionChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The routes below {@code /v1/session/}. A session is a lease, plus a second lease that outlives it by the lock delay.
 */
final class SessionRoutes {

    private final Indexes indexes = new Indexes();
    private final Function<String, CompletableFuture<Void>> examineSessions;

    SessionRoutes(Function<String, CompletableFuture<Void>> examineSessions) {
        this.examineSessions = examineSessions;
    }

    void add(ConsulRoutes routes) {
        routes.put("session/create", this::create)
                .put("session/renew/", this::renew)
                .put("session/destroy/", SessionDestruction::answer)
                .get("session/list", ask -> list(ask, OwnKeys.SESSIONS, true, session -> true))
                .get("session/info/", this::info)
                .get("session/node/", ask -> {
                    String node = ask.name("node name");
                    return list(ask, OwnKeys.SESSIONS, true, session -> session.node()
                            .equalsIgnoreCase(node));
                });
    }

    private CompletableFuture<Answer> create(Ask ask) {
        JsonNode body = Json.read(ask.body());
        ask.requireOwnScope(body);
        return verified(ask, SessionRecord.requested(body, ask.from()))
                .thenCompose(session -> create(ask, session).thenCompose(created -> {
                    if (!session.checks().isWatched()) {
                        return created.now();
                    }
                    // A check may have failed since it was read.
                    return ask.onEventLoop(examineSessions.apply(Backend.namespace(ask)))
                            .thenApply(settled -> created);
                }));
    }

    /** Fails if a check of the session is missing or critical. The caller's own node exists without a registration. */
    private static CompletableFuture<SessionRecord> verified(Ask ask, SessionRecord session) {
        boolean hasChecks = !session.checks().fallibleIds().isEmpty();
        boolean ownNode = session.node().equalsIgnoreCase(ask.from());
        if (!hasChecks && ownNode) {
            return CompletableFuture.completedFuture(session);
        }
        session.checks().fields().path("ServiceChecks").forEach(ask::requireOwnScope);
        return (hasChecks
                        ? ask.backend().requireSomeService(ask)
                        : ask.backend().permissions(ask))
                .thenCompose(permissions -> ask.member().withFreshServices(ask, () -> {
                    NodeHealth health =
                            new NodeHealth(ask.backend().services(), permissions.namespace(), permissions::knows);
                    health.problem(session).ifPresent(problem -> {
                        throw new ConsulException(500, problem);
                    });
                    return !ownNode && health.isRegistered(session.node()) ? session.endingWithNode() : session;
                }));
    }

    private static CompletableFuture<Answer> create(Ask ask, SessionRecord session) {
        SessionId id = SessionId.random();
        long ttl = session.leaseMs();
        TxnRequest.Builder keys = TxnRequest.newBuilder().setNamespace(ask.namespace());
        keys.getTxnBuilder().addThen(KeyWrites.put(id.key(), session.value(), id.lease()));
        if (session.checks().isWatched()) {
            keys.getTxnBuilder().addThen(KeyWrites.put(id.watchedKey(), session.value(), id.lease()));
        }
        return grant(ask, id.lease(), ttl)
                .thenCompose(done -> grant(
                        ask, id.delayLease(), ttl + session.effectiveLockDelay().toMillis()))
                .thenCompose(done -> ask.call(KVGrpc.getTxnMethod(), keys.build()))
                .thenApply(done -> Answer.json(Json.object().put("ID", id.text())))
                .exceptionallyCompose(failure -> abandon(ask, id, failure));
    }

    /** Revokes the leases of a session that could not be created. Without a TTL they would count against the quota for a year. */
    private static CompletableFuture<Answer> abandon(Ask ask, SessionId id, Throwable failure) {
        CompletableFuture<?> revoked = CompletableFuture.completedFuture(null);
        for (long lease : List.of(id.lease(), id.delayLease())) {
            if (ask.backend().hasLease(lease)) {
                revoked = revoked.thenCompose(before -> revoke(ask, lease));
            }
        }
        return revoked.handle((done, ignored) -> failure).thenCompose(CompletableFuture::failedFuture);
    }

    static CompletableFuture<?> grant(Ask ask, long lease, long ttlMs) {
        return ask.call(
                LeaseGrpc.getGrantMethod(),
                LeaseGrantRequest.newBuilder()
                        .setNamespace(ask.namespace())
                        .setLeaseId(lease)
                        .setTtlMs(ttlMs)
                        .build());
    }

    private CompletableFuture<Answer> renew(Ask ask) {
        String name = ask.name("session");
        SessionId id = SessionId.parse(name);
        if (id == null) {
            throw unknown(name);
        }
        return Renewal.of(ask, id)
                .thenCompose(lives -> lives ? info(ask) : CompletableFuture.failedFuture(unknown(name)));
    }

    private static ConsulException unknown(String name) {
        return ConsulException.notFound("Session id '" + Json.shown(name).replace("\"", "") + "' not found");
    }

    private CompletableFuture<Answer> info(Ask ask) {
        SessionId id = SessionId.parse(ask.name("session"));
        if (id == null) {
            PermissionChecks.declarePublic(ask.context());
            return Answer.json(Json.array()).now();
        }
        return list(ask, id.key(), false, session -> true);
    }

    private CompletableFuture<Answer> list(Ask ask, ByteString key, boolean all, Predicate<SessionRecord> wanted) {
        KeySelector keys =
                all ? OwnKeys.prefix(key) : KeySelector.newBuilder().setKey(key).build();
        return Waits.answer(ask, KeyChanges.ofSessions(ask, keys), (read, known) -> {
            List<KeyValue> found = new ArrayList<>();
            long[] revision = {0};
            RangeRequest request = RangeRequest.newBuilder()
                    .setNamespace(ask.namespace())
                    .setRead(read)
                    .setRange(Range.newBuilder().setKeys(keys))
                    .build();
            return ask.stream(KVGrpc.getStreamRangeMethod(), request, chunk -> {
                        found.addAll(chunk.getEntriesList());
                        revision[0] = chunk.getHeader().getRevision();
                    })
                    .thenCompose(done -> ask.backend().visibleSessions(ask, found))
                    .thenApply(visible -> {
                        ArrayNode list = Json.array();
                        for (KeyValue entry : visible) {
                            SessionId id = SessionId.ofKey(OwnKeys.SESSIONS, entry.getKey());
                            SessionRecord session = SessionRecord.parse(id, entry);
                            if (id != null && session != null && wanted.test(session)) {
                                list.add(session.json(id, entry));
                            }
                        }
                        long newest = found.stream()
                                .mapToLong(KeyValue::getModRevision)
                                .max()
                                .orElse(0);
                        Indexes.Seen seen = new Indexes.Seen(revision[0], newest, found.size());
                        return Answer.json(list)
                                .at(indexes.of(new Indexes.Selected(ask.namespace(), key, all), seen, known));
                    });
        });
    }

    static CompletableFuture<?> revoke(Ask ask, long lease) {
        return ask.call(
                LeaseGrpc.getRevokeMethod(),
                LeaseRevokeRequest.newBuilder()
                        .setNamespace(ask.namespace())
                        .setLeaseId(lease)
                        .build());
    }
}
