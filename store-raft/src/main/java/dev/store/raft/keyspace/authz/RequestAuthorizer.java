package dev.store.raft.keyspace.authz;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Delete;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;

/**
 * Authorizes key-value requests before they are proposed. The keys that a lease operation affects are checked only when
 * the command is applied.
 */
public final class RequestAuthorizer {
    private RequestAuthorizer() {}

    /** Fails if a put is not allowed. */
    public static void require(PermissionSet permissions, String namespace, Put put) {
        permissionsOf(permissions, namespace).put(put);
    }

    /** Fails if a deletion is not allowed. */
    public static void require(PermissionSet permissions, String namespace, Delete delete) {
        permissionsOf(permissions, namespace).delete(delete);
    }

    /** Fails if any part of a transaction is not allowed. */
    public static void require(PermissionSet permissions, String namespace, Txn txn) {
        permissionsOf(permissions, namespace).txn(txn);
    }

    /** Whether the permissions allow seeing a scoped key on a lease, which may be a user key or an internal record. */
    public static boolean allowsToSee(PermissionSet permissions, ByteString scopedKey) {
        String namespace = ScopedKey.namespace(scopedKey);
        ByteString key = ScopedKey.key(scopedKey);
        if (ScopedKey.area(scopedKey) == ScopedKey.USER_AREA) {
            return permissions.allows(
                    RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace, NameRange.of(key)));
        }
        RecordResource resource = RecordResource.of(key);
        return resource == null
                || permissions.allows(RequiredPermission.any(resource.kind(), namespace, resource.names()));
    }

    private static CommandPermissions permissionsOf(PermissionSet permissions, String namespace) {
        return new CommandPermissions(
                Scope.user(namespace),
                new CommandPermissions.Checker() {
                    @Override
                    public void require(RequiredPermission require) {
                        permissions.require(require);
                    }

                    @Override
                    public void attach(long leaseId, ByteString key) {
                        // Only the apply thread knows which keys are on the lease.
                    }
                },
                ApplyRules.NEWEST);
    }
}
