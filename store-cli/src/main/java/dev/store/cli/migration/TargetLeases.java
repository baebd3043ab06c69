package dev.store.cli.migration;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LeaseTimeToLiveResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Methods;

/** The leases of the namespace that a migration fills. */
record TargetLeases(BlockingClient client, String namespace) {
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
                        Methods.leaseRevoke(),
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
                    Methods.leaseTimeToLive(),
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
