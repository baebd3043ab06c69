package dev.store.cli.migration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportedLease;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LeaseTimeToLiveResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.cli.call.BlockingClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The leases of the namespace that a migration fills. */
final class TargetLeases {
    private static final long SLACK_MILLIS = 2_000;

    private final BlockingClient client;
    private final String namespace;

    /** The deadlines that this run has imported in {@link #term}, by lease. A new leader can extend leases by itself. */
    private final Map<Long, Long> deadlinesMillis = new HashMap<>();

    private long term;

    TargetLeases(BlockingClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    void imported(List<ImportedLease> leases, ResponseHeader header) {
        if (leases.isEmpty()) {
            return;
        }
        long now = nowMillis();
        deadlinesMillis
                .values()
                .removeIf(deadline -> header.getRaftTerm() != term || now - deadline > Expiry.LONG_MILLIS);
        term = header.getRaftTerm();
        leases.forEach(lease -> deadlinesMillis.merge(lease.getLeaseId(), now + lease.getRemainingMs(), Math::max));
    }

    /** Fails if a lease has outlived the deadline that this run gave it. Its holder has then moved to Store, and must keep its keys. */
    void requireNotRenewed(long id) {
        Long deadline = deadlinesMillis.get(id);
        // Long before the deadline, a run for another prefix may just have copied a renewal first.
        if (deadline != null && deadline - nowMillis() < 2 * SLACK_MILLIS) {
            long givenMillis = Math.max(0, deadline - nowMillis() + SLACK_MILLIS);
            LeaseTimeToLiveResponse lease = read(id, false);
            if (lease.getHeader().getRaftTerm() == term && lease.getRemainingMs() > givenMillis) {
                throw Target.changed(": it has renewed the lease " + id);
            }
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** The time that a lease has left; 0 if it has expired or is hidden from the caller. */
    long remainingMillis(long id) {
        return read(id, false).getRemainingMs();
    }

    /** Revokes a copied lease that has lost its last key. A holder that the source has evicted could otherwise renew it. */
    void revokeIfUnused(long id) {
        LeaseTimeToLiveResponse lease = read(id, true);
        if (lease.getKeysCount() == 0 && lease.getMayRevoke()) {
            try {
                client.unary(
                        LeaseGrpc.getRevokeMethod(),
                        LeaseRevokeRequest.newBuilder()
                                .setNamespace(namespace)
                                .setLeaseId(id)
                                .build());
            } catch (StoreException e) {
                requireMissing(e);
            }
        }
    }

    private LeaseTimeToLiveResponse read(long id, boolean keys) {
        try {
            return client.unary(
                    LeaseGrpc.getTimeToLiveMethod(),
                    LeaseTimeToLiveRequest.newBuilder()
                            .setNamespace(namespace)
                            .setLeaseId(id)
                            .setKeys(keys)
                            .build());
        } catch (StoreException e) {
            requireMissing(e);
            return LeaseTimeToLiveResponse.getDefaultInstance();
        }
    }

    private static void requireMissing(StoreException failure) {
        if (failure.code() != ErrorCode.LEASE_NOT_FOUND && failure.code() != ErrorCode.PERMISSION_DENIED) {
            throw failure;
        }
    }
}
