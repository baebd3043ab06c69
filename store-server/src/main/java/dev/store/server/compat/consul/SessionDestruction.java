package dev.store.server.compat.consul;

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
import dev.store.server.core.http.PermissionChecks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Destroys a session. The lock delay of the keys that it still holds starts now, so their delay keys first move to a new lease that
 * lasts exactly that long.
 */
final class SessionDestruction {
    static final int KEYS_PER_TXN = 100;
    private static final int RATE_TRIES = 3;

    private final Ask ask;
    private final SessionId id;

    private SessionDestruction(Ask ask, SessionId id) {
        this.ask = ask;
        this.id = id;
    }

    static CompletableFuture<Answer> answer(Ask ask) {
        SessionId id = SessionId.parse(ask.name("session"));
        if (id == null) {
            PermissionChecks.declarePublic(ask.context());
            return Answer.bool(true).now();
        }
        return new SessionDestruction(ask, id).run();
    }

    private CompletableFuture<Answer> run() {
        LeaseTimeToLiveRequest exists = LeaseTimeToLiveRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setLeaseId(id.delayLease())
                .build();
        return ask.call(LeaseGrpc.getTimeToLiveMethod(), exists)
                .thenCompose(lease -> delayKeys())
                .thenCompose(keys -> keys.isEmpty()
                        ? revokeLeases()
                        : ask.backend().requireOwn(ask, List.of(id)).thenCompose(own -> revokeWithDelay(keys)))
                .handle((done, failure) -> {
                    if (failure != null && !ConsulException.hasCode(failure, ErrorCode.LEASE_NOT_FOUND)) {
                        throw ConsulException.of(failure);
                    }
                    return Answer.bool(true);
                });
    }

    /**
     * Reads the delay keys directly, because a caller with only write permission would see none. Moving them is
     * authorized as usual.
     */
    private CompletableFuture<List<KeyValue>> delayKeys() {
        return ask.onEventLoop(ask.member().delayKeys(Backend.namespace(ask), id));
    }

    private CompletableFuture<Void> revokeLeases() {
        return SessionRoutes.revoke(ask, id.lease())
                .thenCompose(done -> SessionRoutes.revoke(ask, id.delayLease()))
                .thenApply(done -> null);
    }

    private CompletableFuture<Void> revokeWithDelay(List<KeyValue> keys) {
        RangeRequest about = RangeRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRange(Range.newBuilder().setKeys(KeySelector.newBuilder().setKey(id.key())))
                .build();
        long lease = SessionId.randomLease();
        return ask.call(KVGrpc.getRangeMethod(), about).thenCompose(response -> {
            if (response.getResult().getEntriesCount() == 0) {
                // The session has expired, and its delay has started.
                return CompletableFuture.<Void>failedFuture(Renewal.unknownLease());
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
                            ask.backend().revokeIfEmpty(ask, lease);
                        }
                    })
                    .thenCompose(done -> revokeLeases())
                    .thenCompose(done -> ask.onEventLoop(
                            ask.member().endShortDelay(Backend.namespace(ask), lease, session.effectiveLockDelay())));
        });
    }

    /** The new lease replaces the session's two and lasts a minute at most, so the member grants it if the quota is used up. */
    private CompletableFuture<Void> grant(long lease, long ttlMs) {
        return SessionRoutes.grant(ask, lease, ttlMs)
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(failure -> ConsulException.hasCode(failure, ErrorCode.QUOTA_EXCEEDED)
                                || ConsulException.hasCode(failure, ErrorCode.QUOTA_RATE)
                        ? ask.backend().grantBeyondQuota(ask, lease, ttlMs).thenApply(done -> null)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Moves delay keys to the new lease. The grant may have used up this second's write quota, and a retry by the
     * client would do the same, so this waits for the next second.
     */
    private CompletableFuture<TxnResponse> move(long lease, List<KeyValue> keys, int attempt) {
        TxnRequest.Builder request = TxnRequest.newBuilder().setNamespace(ask.namespace());
        keys.forEach(key -> request.getTxnBuilder().addThen(KeyWrites.moveDelay(key, lease)));
        return ask.call(KVGrpc.getTxnMethod(), request.build()).exceptionallyCompose(failure -> {
            if (!ConsulException.hasCode(failure, ErrorCode.QUOTA_RATE) || attempt == RATE_TRIES) {
                return CompletableFuture.failedFuture(failure);
            }
            long waitMs =
                    Long.parseLong(GrpcErrors.fromGrpc(failure).details().getOrDefault("retry_after_ms", "1000")) + 1;
            Executor later = CompletableFuture.delayedExecutor(
                    waitMs, TimeUnit.MILLISECONDS, ask.context().eventLoop());
            return CompletableFuture.completedFuture(keys)
                    .thenComposeAsync(again -> move(lease, again, attempt + 1), later);
        });
    }
}
