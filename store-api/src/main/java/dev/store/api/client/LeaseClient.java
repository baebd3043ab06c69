package dev.store.api.client;

import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrantResponse;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseInfo;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseListResponse;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseRevokeResponse;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LeaseTimeToLiveResponse;
import dev.store.api.v1.OperationId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The lease API of one namespace. Keys that are attached to a lease are deleted when it expires or is revoked. */
public final class LeaseClient {
    private final CallScope scope;

    LeaseClient(CallScope scope) {
        this.scope = scope;
    }

    /**
     * Returns a view with this timeout per call, including retries: more than 0, at most 5 minutes. The default is 5 s.
     */
    public LeaseClient timeout(Duration timeout) {
        return new LeaseClient(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** Grants a lease with a TTL of 1 s to 365 days and an id that the cluster chooses. The lease is not kept alive. */
    public CompletableFuture<LeaseGrant> grant(Duration ttl) {
        return grant(ttl, 0);
    }

    /** Grants a lease with this id, which must be positive and unused; 0 lets the cluster choose. */
    public CompletableFuture<LeaseGrant> grant(Duration ttl, long id) {
        return new RetryingCall<LeaseGrantRequest, LeaseGrantResponse, LeaseGrant>(
                scope, LeaseGrpc.getGrantMethod(), RetryingCall.mutation(scope)) {
            @Override
            LeaseGrantRequest request(@Nullable OperationId operation) {
                LeaseGrantRequest.Builder request = LeaseGrantRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setTtlMs(ttl.toMillis())
                        .setLeaseId(id);
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            LeaseGrant toResult(LeaseGrantResponse response) {
                return new LeaseGrant(
                        Header.of(response.getHeader()), response.getLeaseId(), Duration.ofMillis(response.getTtlMs()));
            }
        }.start();
    }

    /**
     * Grants a lease with a TTL of 1 s to 365 days, and keeps it alive until it is revoked, released or lost. If you
     * complete the future first, by cancelling it or with {@code orTimeout}, the lease is revoked.
     */
    public CompletableFuture<Lease> open(Duration ttl) {
        CompletableFuture<Lease> result = new CompletableFuture<>();
        var _ = grantAndKeep(ttl).whenComplete((lease, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(lease)) {
                var _ = lease.revoke();
            }
        });
        return result;
    }

    private CompletableFuture<Lease> grantAndKeep(Duration ttl) {
        long sentNanos = System.nanoTime();
        return grant(ttl).thenCompose(grant -> {
            long ttlNanos = grant.ttl().toNanos();
            if (System.nanoTime() - sentNanos >= ttlNanos / 3) {
                // The grant was slow, so the remaining lifetime is unknown until the first renewal.
                return keepAlive(grant.id());
            }
            RenewedLease lease = new RenewedLease(scope, grant.id(), ttlNanos, sentNanos).granted();
            scope.context.keepAlives().add(lease);
            return lease.first();
        });
    }

    /**
     * Renews an existing lease immediately, and then keeps it alive until it is revoked, released or lost. Fails with
     * LEASE_NOT_FOUND if there is no such lease, and with PERMISSION_DENIED if the caller may not renew it. Cancelling the
     * future stops the keepalives.
     */
    public CompletableFuture<Lease> keepAlive(long id) {
        RenewedLease lease = new RenewedLease(scope, id);
        scope.context.keepAlives().add(lease);
        CompletableFuture<Lease> result = lease.first().copy();
        var _ = result.whenComplete((kept, failure) -> {
            if (failure != null) {
                lease.letGo();
            }
        });
        return result;
    }

    /** Revokes a lease and deletes its keys, all at one revision. */
    public CompletableFuture<LeaseRevocation> revoke(long id) {
        return new RetryingCall<LeaseRevokeRequest, LeaseRevokeResponse, LeaseRevocation>(
                scope, LeaseGrpc.getRevokeMethod(), RetryingCall.mutation(scope)) {
            @Override
            LeaseRevokeRequest request(@Nullable OperationId operation) {
                LeaseRevokeRequest.Builder request = LeaseRevokeRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setLeaseId(id);
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            LeaseRevocation toResult(LeaseRevokeResponse response) {
                return new LeaseRevocation(Header.of(response.getHeader()), response.getDeleted());
            }
        }.start();
    }

    /** Returns the remaining time to live of a lease. */
    public CompletableFuture<LeaseStatus> timeToLive(long id) {
        return timeToLive(id, false);
    }

    /** Returns the remaining time to live of a lease and, optionally, its attached keys. */
    public CompletableFuture<LeaseStatus> timeToLive(long id, boolean withKeys) {
        return new RetryingCall<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, LeaseStatus>(
                scope, LeaseGrpc.getTimeToLiveMethod(), RetryPolicy.READ) {
            @Override
            LeaseTimeToLiveRequest request(@Nullable OperationId operation) {
                return LeaseTimeToLiveRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setLeaseId(id)
                        .setKeys(withKeys)
                        .build();
            }

            @Override
            LeaseStatus toResult(LeaseTimeToLiveResponse response) {
                List<Bytes> keys = new ArrayList<>(response.getKeysCount());
                for (int i = 0; i < response.getKeysCount(); i++) {
                    keys.add(Bytes.of(response.getKeys(i)));
                }
                return new LeaseStatus(
                        Header.of(response.getHeader()),
                        response.getLeaseId(),
                        Duration.ofMillis(response.getGrantedTtlMs()),
                        Duration.ofMillis(response.getRemainingMs()),
                        Instant.ofEpochMilli(response.getGrantedAtMs()),
                        keys);
            }
        }.start();
    }

    /** Lists the first leases, at most 10,000. */
    public CompletableFuture<LeaseList> list() {
        return list(0, 0);
    }

    /**
     * Lists leases.
     *
     * @param after only those with a greater id; 0 starts at the first
     * @param limit at most this many, 1 to 10,000; 0 means 10,000
     */
    public CompletableFuture<LeaseList> list(long after, int limit) {
        return new RetryingCall<LeaseListRequest, LeaseListResponse, LeaseList>(
                scope, LeaseGrpc.getListMethod(), RetryPolicy.READ) {
            @Override
            LeaseListRequest request(@Nullable OperationId operation) {
                return LeaseListRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setRead(scope.read(0))
                        .setAfterLeaseId(after)
                        .setLimit(limit)
                        .build();
            }

            @Override
            LeaseList toResult(LeaseListResponse response) {
                List<LeaseList.Item> leases = new ArrayList<>(response.getLeasesCount());
                for (LeaseInfo lease : response.getLeasesList()) {
                    leases.add(new LeaseList.Item(
                            lease.getLeaseId(), Duration.ofMillis(lease.getGrantedTtlMs()), lease.getAttachedKeys()));
                }
                return new LeaseList(Header.of(response.getHeader()), leases, response.getMore());
            }
        }.start();
    }
}
