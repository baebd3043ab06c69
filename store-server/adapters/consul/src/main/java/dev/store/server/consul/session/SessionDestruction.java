package dev.store.server.consul.session;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.server.consul.model.KeyWrites;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.SessionRecord;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.consul.request.ConsulBackend;
import dev.store.server.consul.request.ConsulRequest;
import dev.store.server.kernel.http.PermissionChecks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Destroys a Consul session, and starts the lock delay of the keys that it still holds. Each held key has a hidden
 * delay key, and no session can acquire the key until the delay key expires. The delay keys are therefore first moved
 * to a new lease whose TTL is the lock delay.
 */
final class SessionDestruction {
    static final int KEYS_PER_TXN = 100;
    private static final int RATE_LIMIT_ATTEMPTS = 3;

    private final ConsulRequest request;
    private final SessionId id;

    private SessionDestruction(ConsulRequest request, SessionId id) {
        this.request = request;
        this.id = id;
    }

    static CompletableFuture<ConsulResponse> handle(ConsulRequest request) {
        SessionId id = SessionId.parse(request.name("session"));
        if (id == null) {
            PermissionChecks.declarePublic(request.context());
            return ConsulResponse.bool(true).completed();
        }
        return new SessionDestruction(request, id).run();
    }

    private CompletableFuture<ConsulResponse> run() {
        LeaseTimeToLiveRequest exists = LeaseTimeToLiveRequest.newBuilder()
                .setNamespace(request.namespace())
                .setLeaseId(id.delayLease())
                .build();
        return request.call(LeaseGrpc.getTimeToLiveMethod(), exists)
                .thenCompose(lease -> delayKeys())
                .thenCompose(keys -> keys.isEmpty()
                        ? revokeLeases()
                        : request.backend()
                                .requireOwnSessions(request, List.of(id))
                                .thenCompose(own -> revokeWithDelay(keys)))
                .handle((done, failure) -> {
                    if (failure != null && !ConsulException.hasCode(failure, ErrorCode.LEASE_NOT_FOUND)) {
                        throw ConsulException.of(failure);
                    }
                    return ConsulResponse.bool(true);
                });
    }

    /**
     * Reads the delay keys directly, because a caller with only write permission would see none. Moving them is
     * authorized as usual.
     */
    private CompletableFuture<List<KeyValue>> delayKeys() {
        return request.onEventLoop(request.lockState().delayKeys(ConsulBackend.namespace(request), id));
    }

    private CompletableFuture<Void> revokeLeases() {
        return SessionRoutes.revoke(request, id.lease())
                .thenCompose(done -> SessionRoutes.revoke(request, id.delayLease()))
                .thenApply(done -> null);
    }

    private CompletableFuture<Void> revokeWithDelay(List<KeyValue> keys) {
        RangeRequest readSession = RangeRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRange(Range.newBuilder().setKeys(KeySelector.newBuilder().setKey(id.key())))
                .build();
        long lease = SessionId.randomLease();
        return request.call(KVGrpc.getRangeMethod(), readSession).thenCompose(response -> {
            if (response.getResult().getEntriesCount() == 0) {
                // The session has expired, and its delay has started.
                return CompletableFuture.<Void>failedFuture(SessionRenewal.unknownLease());
            }
            SessionRecord session = SessionRecord.of(response.getResult().getEntries(0));
            CompletableFuture<?> moved = grant(lease, session.lockDelayLeaseMs());
            for (int from = 0; from < keys.size(); from += KEYS_PER_TXN) {
                List<KeyValue> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_TXN));
                moved = moved.thenCompose(before -> move(lease, some, 1));
            }
            return moved.whenComplete((done, failure) -> {
                        if (failure != null) {
                            // Otherwise a caller whose requests keep failing could pile up leases beyond its quota.
                            request.backend().revokeIfEmpty(request, lease);
                        }
                    })
                    .thenCompose(done -> revokeLeases())
                    .thenCompose(done -> request.onEventLoop(request.lockState()
                            .expireShortDelay(ConsulBackend.namespace(request), lease, session.effectiveLockDelay())));
        });
    }

    /**
     * Grants the lease for the lock delay, even if the namespace has used up its quota. This is safe because the lease
     * replaces the session's two leases, and lasts a minute at most.
     */
    private CompletableFuture<Void> grant(long lease, long ttlMs) {
        return SessionRoutes.grant(request, lease, ttlMs)
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(failure -> ConsulException.hasCode(failure, ErrorCode.QUOTA_EXCEEDED)
                                || ConsulException.hasCode(failure, ErrorCode.QUOTA_RATE)
                        ? request.backend()
                                .grantBeyondQuota(request, lease, ttlMs)
                                .thenApply(done -> null)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Moves delay keys to the new lease. The grant may have used up this second's write quota, and a retry by the
     * client would do the same, so this waits for the next second.
     */
    private CompletableFuture<TxnResponse> move(long lease, List<KeyValue> keys, int attempt) {
        TxnRequest.Builder storeRequest = TxnRequest.newBuilder().setNamespace(request.namespace());
        keys.forEach(key -> storeRequest.getTxnBuilder().addThen(KeyWrites.moveDelay(key, lease)));
        return request.call(KVGrpc.getTxnMethod(), storeRequest.build()).exceptionallyCompose(failure -> {
            if (!ConsulException.hasCode(failure, ErrorCode.QUOTA_RATE) || attempt == RATE_LIMIT_ATTEMPTS) {
                return CompletableFuture.failedFuture(failure);
            }
            long waitMs =
                    Long.parseLong(GrpcErrors.fromGrpc(failure).details().getOrDefault("retry_after_ms", "1000")) + 1;
            Executor later = CompletableFuture.delayedExecutor(
                    waitMs, TimeUnit.MILLISECONDS, request.context().eventLoop());
            return CompletableFuture.completedFuture(keys)
                    .thenComposeAsync(again -> move(lease, again, attempt + 1), later);
        });
    }
}
