package dev.store.raft.keyspace.authz;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.HeldGrant;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.Owner;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseState;
import java.util.List;
import java.util.Map;

/**
 * Authorizes the lease operations of one caller. The state machine uses it for revocations and attachments, and the
 * member that receives a keepalive uses it for renewals. The decision depends on the lease's owner and on the keys that
 * are attached to the lease; see docs/adr/0026.
 */
public final class LeaseAccess {
    private final AccessTable table;
    private final String principal;
    private final PermissionSet permissions;
    private final ApplyRules rules;

    /** How a caller is related to a lease. */
    private enum Relation {
        /** The lease has no owner, or none that may still write anything. Only the keys on it decide. */
        UNOWNED,
        /** The caller is the owner, has all of the owner's writing roles, or may write everything in their place. */
        OWNER,
        /** The caller may act only within the roles that it shares with the owner. */
        OTHER
    }

    public LeaseAccess(AccessTable table, String principal, PermissionSet permissions, ApplyRules rules) {
        this.table = table;
        this.principal = principal;
        this.permissions = permissions;
        this.rules = rules;
    }

    /** The decisions for a caller outside the state machine. */
    public static LeaseAccess of(AccessTable table, String principal, PermissionSet permissions) {
        return new LeaseAccess(table, principal, permissions, ApplyRules.NEWEST);
    }

    /** Whether the caller owns a lease, or may act for its owner. */
    public boolean owns(LeaseState lease) {
        return relation(lease) == Relation.OWNER;
    }

    /** Whether a lease has an owner for which the caller may not act. */
    public boolean isForeign(LeaseState lease) {
        return relation(lease) == Relation.OTHER;
    }

    /** Fails unless the caller may renew a lease with these scoped keys on it. */
    public void requireRenewal(LeaseState lease, List<ByteString> keys) {
        if (!owns(lease)) {
            requireRevocation(lease, keys);
        }
    }

    /**
     * Whether the caller may see a scoped key on a lease. Every team may read session keys, so that permission is not
     * enough for a foreign lease.
     */
    public boolean maySee(LeaseState lease, ByteString scopedKey) {
        if (isSessionKey(scopedKey) && isForeign(lease)) {
            return permissions.allows(
                    RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, lease.namespace(), NameRange.ALL));
        }
        return RequestAuthorizer.allowsToSee(permissions, scopedKey);
    }

    /** Fails unless the caller may revoke a lease with these scoped keys on it. */
    public void requireRevocation(LeaseState lease, List<ByteString> keys) {
        requireUse(lease, keys);
        if (keys.isEmpty() && isForeign(lease)) {
            throw foreign(lease);
        }
    }

    /** Fails unless the caller may change the keys on a lease, and on a foreign lease may do so through shared roles. */
    public void requireUse(LeaseState lease, List<ByteString> keys) {
        requireKeys(lease, keys);
        if (isForeign(lease)) {
            requireShared(lease, keys);
        }
    }

    /** Fails if the lease is foreign and the roles shared with its owner do not allow writing the key that is to be attached. */
    public void requireAttachment(LeaseState lease, ByteString scopedKey) {
        if (isForeign(lease)) {
            requireShared(lease, List.of(scopedKey));
        }
    }

    /** Fails unless the caller may change all keys on a lease. The error names no key, because the caller may not see them. */
    public void requireKeys(LeaseState lease, List<ByteString> keys) {
        permissions.requireLeaseWrite(lease.namespace());
        if (!keys.stream().allMatch(key -> mayChange(permissions, key))) {
            throw denied(" may not change all that is on lease " + lease.id() + " (expected: a lease of its own)");
        }
    }

    private void requireShared(LeaseState lease, List<ByteString> keys) {
        Owner owner = lease.owner();
        if (owner != null) {
            PermissionSet shared = owner.sharedWith(permissions, table, lease.namespace());
            if (!keys.stream().allMatch(key -> !isSessionKey(key) && mayChange(shared, key))) {
                throw foreign(lease);
            }
        }
    }

    /** The error for a lease of another owner. It does not name the owner. */
    public StoreException foreign(LeaseState lease) {
        return denied(
                " may not use lease " + lease.id()
                        + ", which belongs to another caller (expected: a lease or session of its own, or the roles of the owner)");
    }

    private Relation relation(LeaseState lease) {
        Owner owner = lease.owner();
        if (owner == null) {
            return Relation.UNOWNED;
        }
        if (owner.principal().equals(principal)) {
            return Relation.OWNER;
        }
        List<HeldGrant> grants = owner.writeGrants(table, lease.namespace());
        if (grants.isEmpty()) {
            return Relation.UNOWNED;
        }
        return grants.stream().allMatch(grant -> Owner.includes(permissions, grant, lease.namespace()))
                ? Relation.OWNER
                : Relation.OTHER;
    }

    private boolean mayChange(PermissionSet held, ByteString scopedKey) {
        RequiredPermission required = CommandPermissions.toChange(scopedKey, rules);
        return required == null || held.allows(required);
    }

    private static boolean isSessionKey(ByteString scopedKey) {
        return ScopedKey.area(scopedKey) == ScopedKey.USER_AREA
                && ScopedKey.key(scopedKey).startsWith(ConsulKeys.SESSIONS);
    }

    private StoreException denied(String what) {
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                (principal.isEmpty() ? "an anonymous caller" : PrintableText.of(principal)) + what,
                Map.of("principal", principal.isEmpty() ? AccessTable.ANONYMOUS : principal),
                null);
    }
}
