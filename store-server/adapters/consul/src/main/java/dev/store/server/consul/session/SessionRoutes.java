package dev.store.server.consul.session;

import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnRequest;
import dev.store.server.consul.kv.BlockingIndexCache;
import dev.store.server.consul.kv.KeyListCache;
import dev.store.server.consul.kv.KvChangeWatch;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.KeyWrites;
import dev.store.server.consul.model.NodeHealth;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.SessionRecord;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.consul.request.ConsulRoutes;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.PermissionChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * The routes below {@code /v1/session/}. A session is a lease, plus a second lease that outlives it by the lock delay.
 */
public final class SessionRoutes {

    private final BlockingIndexCache indexes = new BlockingIndexCache();
    private final KeyListCache lists = new KeyListCache();
    private final Function<String, CompletableFuture<Void>> examineSessions;

    public SessionRoutes(Function<String, CompletableFuture<Void>> examineSessions) {
        this.examineSessions = examineSessions;
    }

    public void add(ConsulRoutes routes) {
        routes.put("session/create", this::create)
                .as(WorkClass.REGISTRATION)
                .put("session/renew/", this::renew)
                .as(WorkClass.HEARTBEAT)
                .put("session/destroy/", SessionDestruction::handle)
                .as(WorkClass.ADMINISTRATION)
                .get("session/list", request -> list(request, ""))
                .get("session/info/", this::info)
                .get("session/node/", request -> list(request, request.name("node name")));
    }

    private CompletableFuture<ConsulResponse> create(ConsulRequest request) {
        JsonNode body = ConsulJson.read(request.body());
        request.requireOwnScope(body);
        return verified(request, SessionRecord.requested(body, request.callerAddress()))
                .thenCompose(session -> create(request, session).thenCompose(created -> {
                    if (!session.checks().isWatched()) {
                        return created.completed();
                    }
                    // A check may have failed since it was read.
                    return request.onEventLoop(examineSessions.apply(ConsulBackend.namespace(request)))
                            .thenApply(settled -> created);
                }));
    }

    /** Fails if a check of the session is missing or critical. The caller's own node exists without a registration. */
    private static CompletableFuture<SessionRecord> verified(ConsulRequest request, SessionRecord session) {
        boolean hasChecks = !session.checks().fallibleIds().isEmpty();
        boolean ownNode = session.node().equalsIgnoreCase(request.callerAddress());
        if (!hasChecks && ownNode) {
            return CompletableFuture.completedFuture(session);
        }
        session.checks().fields().path("ServiceChecks").forEach(request::requireOwnScope);
        return (hasChecks
                        ? request.backend().requireSomeService(request)
                        : request.backend().permissions(request))
                .thenCompose(permissions -> request.lockState().withFreshServices(request, () -> {
                    NodeHealth health = new NodeHealth(
                            request.backend().services(), permissions.namespace(), permissions::mayKnowOf);
                    health.problem(session).ifPresent(problem -> {
                        throw new ConsulException(500, problem);
                    });
                    return !ownNode && health.isRegistered(session.node()) ? session.dependingOnNode() : session;
                }));
    }

    private static CompletableFuture<ConsulResponse> create(ConsulRequest request, SessionRecord session) {
        SessionId id = SessionId.random();
        long ttl = session.leaseMs();
        TxnRequest.Builder keys = TxnRequest.newBuilder().setNamespace(request.namespace());
        keys.getTxnBuilder().addThen(KeyWrites.put(id.key(), session.value(), id.lease()));
        if (session.checks().isWatched()) {
            keys.getTxnBuilder().addThen(KeyWrites.put(id.watchedKey(), session.value(), id.lease()));
        }
        return grant(request, id.lease(), ttl)
                .thenCompose(done -> grant(
                        request,
                        id.delayLease(),
                        ttl + session.effectiveLockDelay().toMillis()))
                .thenCompose(done -> request.call(KVGrpc.getTxnMethod(), keys.build()))
                .thenApply(done -> ConsulResponse.json(ConsulJson.object().put("ID", id.text())))
                .exceptionallyCompose(failure -> abandon(request, id, failure));
    }

    /** Revokes the leases of a session that could not be created. Without a TTL they would count against the quota for a year. */
    private static CompletableFuture<ConsulResponse> abandon(ConsulRequest request, SessionId id, Throwable failure) {
        CompletableFuture<?> revoked = CompletableFuture.completedFuture(null);
        for (long lease : List.of(id.lease(), id.delayLease())) {
            if (request.backend().hasLease(lease)) {
                revoked = revoked.thenCompose(before -> revoke(request, lease));
            }
        }
        return revoked.handle((done, ignored) -> failure).thenCompose(CompletableFuture::failedFuture);
    }

    static CompletableFuture<?> grant(ConsulRequest request, long lease, long ttlMs) {
        return request.call(
                LeaseGrpc.getGrantMethod(),
                LeaseGrantRequest.newBuilder()
                        .setNamespace(request.namespace())
                        .setLeaseId(lease)
                        .setTtlMs(ttlMs)
                        .build());
    }

    private CompletableFuture<ConsulResponse> renew(ConsulRequest request) {
        String name = request.name("session");
        SessionId id = SessionId.parse(name);
        if (id == null) {
            throw unknown(name);
        }
        return SessionRenewal.of(request, id)
                .thenCompose(exists -> exists ? info(request) : CompletableFuture.failedFuture(unknown(name)));
    }

    private static ConsulException unknown(String name) {
        return ConsulException.notFound(
                "Session id '" + ConsulJson.quoteForError(name).replace("\"", "") + "' not found");
    }

    private CompletableFuture<ConsulResponse> info(ConsulRequest request) {
        SessionId id = SessionId.parse(request.name("session"));
        if (id == null) {
            PermissionChecks.declarePublic(request.context());
            return ConsulResponse.json(ConsulJson.array()).completed();
        }
        KeySelector key = CompanionKeys.only(id.key());
        return query(
                request,
                new BlockingIndexCache.Selection(request.namespace(), id.key(), false),
                key,
                read -> readVisible(request, read, key, ""));
    }

    /** @param node empty for all nodes */
    private CompletableFuture<ConsulResponse> list(ConsulRequest request, String node) {
        KeySelector keys = CompanionKeys.prefix(CompanionKeys.SESSIONS);
        KeyListCache.Key key = new KeyListCache.Key(request.namespace(), CompanionKeys.SESSIONS, false, node);
        return query(
                request,
                new BlockingIndexCache.Selection(request.namespace(), CompanionKeys.SESSIONS, true),
                keys,
                read -> request.backend()
                        .permissions(request)
                        .thenCompose(permissions -> permissions.seesAllSessions()
                                ? lists.list(
                                        request,
                                        read,
                                        key,
                                        options ->
                                                read(request, options, keys, node, CompletableFuture::completedFuture))
                                : readVisible(request, read, keys, node)));
    }

    private CompletableFuture<ConsulResponse> query(
            ConsulRequest request,
            BlockingIndexCache.Selection selected,
            KeySelector keys,
            Function<ReadOptions, CompletableFuture<KeyListCache.Listing>> source) {
        return BlockingQueries.execute(
                request,
                KvChangeWatch.ofSessions(request, indexes, selected, keys),
                (read, known) -> source.apply(read)
                        .thenApply(found -> found.response().withIndex(indexes.of(selected, found.summary(), known))));
    }

    private static CompletableFuture<KeyListCache.Listing> readVisible(
            ConsulRequest request, ReadOptions read, KeySelector keys, String node) {
        return read(request, read, keys, node, found -> request.backend().visibleSessions(request, found));
    }

    /** @param select chooses the sessions to show. For a shared list, it must not depend on the caller, whose permissions can change */
    private static CompletableFuture<KeyListCache.Listing> read(
            ConsulRequest request,
            ReadOptions read,
            KeySelector keys,
            String node,
            Function<List<KeyValue>, CompletableFuture<List<KeyValue>>> select) {
        List<KeyValue> found = new ArrayList<>();
        long[] revision = {0};
        RangeRequest storeRequest = RangeRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRead(read)
                .setRange(Range.newBuilder().setKeys(keys))
                .build();
        return request.stream(KVGrpc.getStreamRangeMethod(), storeRequest, chunk -> {
                    found.addAll(chunk.getEntriesList());
                    revision[0] = chunk.getHeader().getRevision();
                })
                .thenCompose(done -> select.apply(found))
                .thenApply(visible -> {
                    ArrayNode list = ConsulJson.array();
                    for (KeyValue entry : visible) {
                        SessionId id = SessionId.ofKey(CompanionKeys.SESSIONS, entry.getKey());
                        SessionRecord session = SessionRecord.parse(id, entry);
                        if (id != null
                                && session != null
                                && (node.isEmpty() || session.node().equalsIgnoreCase(node))) {
                            list.add(session.json(id, entry));
                        }
                    }
                    long newest = found.stream()
                            .mapToLong(KeyValue::getModRevision)
                            .max()
                            .orElse(0);
                    return new KeyListCache.Listing(
                            ConsulResponse.json(list),
                            new BlockingIndexCache.ReadSummary(revision[0], newest, found.size()),
                            newest);
                });
    }

    static CompletableFuture<?> revoke(ConsulRequest request, long lease) {
        return request.call(
                LeaseGrpc.getRevokeMethod(),
                LeaseRevokeRequest.newBuilder()
                        .setNamespace(request.namespace())
                        .setLeaseId(lease)
                        .build());
    }
}
