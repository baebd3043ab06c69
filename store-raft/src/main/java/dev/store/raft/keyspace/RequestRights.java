package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;

/**
 * Authorizes key-value requests before they are proposed. The keys that a lease operation affects are checked only at
 * apply.
 */
public final class RequestRights {
    private RequestRights() {}

    /** Fails if a put is not allowed. */
    public static void demand(PermissionSet rights, String namespace, Put put) {
        demands(rights, namespace).put(put);
    }

    /** Fails if a deletion is not allowed. */
    public static void demand(PermissionSet rights, String namespace, Delete delete) {
        demands(rights, namespace).delete(delete);
    }

    /** Fails if any part of a transaction is not allowed. */
    public static void demand(PermissionSet rights, String namespace, Txn txn) {
        demands(rights, namespace).txn(txn);
    }

    /** Whether the permissions allow seeing a scoped key on a lease, which may be a user key or an internal record. */
    public static boolean allowsToSee(PermissionSet rights, ByteString scopedKey) {
        String namespace = ScopedKey.namespace(scopedKey);
        ByteString key = ScopedKey.key(scopedKey);
        if (ScopedKey.area(scopedKey) == ScopedKey.USER_AREA) {
            return rights.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace, NameRange.of(key)));
        }
        RecordResource resource = RecordResource.of(key);
        return resource == null || rights.allows(RequiredPermission.any(resource.kind(), namespace, resource.names()));
    }

    private static CommandDemands demands(PermissionSet rights, String namespace) {
        return new CommandDemands(
                Scope.user(namespace),
                new CommandDemands.Judge() {
                    @Override
                    public void demand(RequiredPermission demand) {
                        rights.require(demand);
                    }

                    @Override
                    public void attach(long leaseId, ByteString key) {
                        // Only the apply thread knows which keys are on the lease.
                    }
                },
                FeatureLevel.NEWEST);
    }
}
