package dev.store.server.compat.consul;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Renews a session. Both of its leases are renewed together, because the delay lease must not expire before the session
 * does.
 */
final class Renewal implements StreamObserver<LeaseKeepAliveResponse> {
    private static final long LIMIT_SECONDS = 10;

    private final CompletableFuture<Boolean> lives = new CompletableFuture<>();

    private Renewal() {}

    /**
     * Renews a session, and returns whether it exists. The lock delay of an invalidated session must not be extended.
     * So the delay lease is renewed together with the session only if this member knows the session, and otherwise
     * after it.
     */
    static CompletableFuture<Boolean> of(Ask ask, SessionId id) {
        if (ask.backend().hasLease(id.lease())) {
            return renew(ask, List.of(id.lease(), id.delayLease()));
        }
        return renew(ask, List.of(id.lease()))
                .thenCompose(lives -> lives
                        ? renew(ask, List.of(id.delayLease())).thenApply(renewed -> true)
                        : CompletableFuture.completedFuture(false));
    }

    private static CompletableFuture<Boolean> renew(Ask ask, List<Long> leases) {
        Renewal renewal = new Renewal();
        StreamObserver<LeaseKeepAliveRequest> call = ClientCalls.asyncBidiStreamingCall(
                ask.store()
                        .newCall(
                                LeaseGrpc.getKeepAliveMethod(),
                                ask.options().withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS)),
                renewal);
        call.onNext(LeaseKeepAliveRequest.newBuilder()
                .setNamespace(ask.namespace())
                .addAllLeaseIds(leases)
                .build());
        call.onCompleted();
        return renewal.lives;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        lives.complete(response.getResults(0).getTtlMs() > 0);
    }

    @Override
    public void onError(Throwable failure) {
        lives.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        lives.completeExceptionally(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }

    static StoreException unknownLease() {
        return new StoreException(ErrorCode.LEASE_NOT_FOUND, "the session has expired or was destroyed");
    }
}
