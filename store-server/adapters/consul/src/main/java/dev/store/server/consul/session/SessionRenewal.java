package dev.store.server.consul.session;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.request.ConsulRequest;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Renews a Consul session. A session has two leases: one for its own lifetime, and a longer one that enforces the lock
 * delay. Both are renewed together, because the second must not expire before the session does.
 */
final class SessionRenewal implements StreamObserver<LeaseKeepAliveResponse> {
    private static final long TIMEOUT_SECONDS = 10;

    private final CompletableFuture<Boolean> exists = new CompletableFuture<>();

    private SessionRenewal() {}

    /**
     * Renews a session, and returns whether it exists. The lock delay of an invalidated session must not be extended.
     * So the delay lease is renewed together with the session only if this member knows the session, and otherwise
     * after it.
     */
    static CompletableFuture<Boolean> of(ConsulRequest request, SessionId id) {
        if (request.backend().hasLease(id.lease())) {
            return renew(request, List.of(id.lease(), id.delayLease()));
        }
        return renew(request, List.of(id.lease()))
                .thenCompose(exists -> exists
                        ? renew(request, List.of(id.delayLease())).thenApply(renewed -> true)
                        : CompletableFuture.completedFuture(false));
    }

    private static CompletableFuture<Boolean> renew(ConsulRequest request, List<Long> leases) {
        SessionRenewal renewal = new SessionRenewal();
        StreamObserver<LeaseKeepAliveRequest> call = ClientCalls.asyncBidiStreamingCall(
                request.store()
                        .newCall(
                                LeaseGrpc.getKeepAliveMethod(),
                                request.options().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)),
                renewal);
        call.onNext(LeaseKeepAliveRequest.newBuilder()
                .setNamespace(request.namespace())
                .addAllLeaseIds(leases)
                .build());
        call.onCompleted();
        return renewal.exists;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        exists.complete(response.getResults(0).getTtlMs() > 0);
    }

    @Override
    public void onError(Throwable failure) {
        exists.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        exists.completeExceptionally(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }

    static StoreException unknownLease() {
        return new StoreException(ErrorCode.LEASE_NOT_FOUND, "the session has expired or was destroyed");
    }
}
