package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.authz.LeaseAccess;
import dev.store.raft.lease.LeaseState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The leases that a caller may see: its own, and those that hold a key, instance or lock that it may see. A caller that may see all keys,
 * services and locks of a namespace sees all of its leases.
 */
public final class VisibleLeases {
    private static final List<AccessKind> HELD =
            List.of(AccessKind.ACCESS_KIND_KEYS, AccessKind.ACCESS_KIND_SERVICES, AccessKind.ACCESS_KIND_LOCKS);

    private final Replica replica;
    private final String namespace;

    private final LeaseAccess access;
    private final boolean all;

    private VisibleLeases(Replica replica, Caller caller, AccessTable table, PermissionSet permissions) {
        this.replica = replica;
        this.namespace = caller.namespace();
        this.access = LeaseAccess.of(table, caller.principal(), permissions);
        this.all = HELD.stream()
                .allMatch(kind -> permissions.allows(RequiredPermission.any(kind, namespace, NameRange.ALL)));
    }

    /**
     * A lease that the caller may see.
     *
     * @param attachedKeys the number of attached keys and records that the caller may see
     */
    public record VisibleLease(LeaseState lease, int attachedKeys) {}

    /** The leases that a caller may see under the current access control mode. */
    public static VisibleLeases to(Caller caller, Replica replica) {
        AccessTable table = replica.access();
        return new VisibleLeases(replica, caller, table, table.effectivePermissions(caller));
    }

    /** The leases that a caller could see if access control were enforced. */
    static VisibleLeases ifEnforced(Caller caller, Replica replica) {
        AccessTable table = replica.access();
        return new VisibleLeases(replica, caller, table, table.permissions(caller));
    }

    /** Whether the caller may see a lease of its namespace. It may read from disk. */
    public boolean isVisible(LeaseState lease) {
        return all || access.owns(lease) || on(lease).findAny().isPresent();
    }

    /** The visible leases of the caller's namespace whose ids are greater than {@code after}, in order of id. */
    public Stream<VisibleLease> leases(long after) {
        Stream<LeaseState> leases = replica.leases().stream()
                .filter(lease -> lease.id() > after)
                .filter(lease -> lease.namespace().equals(namespace));
        return all
                ? leases.map(lease -> new VisibleLease(lease, lease.attachedKeys()))
                : leases.map(lease -> new VisibleLease(lease, (int) on(lease).count()))
                        .filter(shown -> shown.attachedKeys() > 0 || access.owns(shown.lease()));
    }

    /** The visible keys that are attached to a lease. The internal records of services are omitted. */
    public List<ByteString> keys(long leaseId) {
        return replica.lease(leaseId).stream()
                .flatMap(this::on)
                .filter(key -> ScopedKey.area(key) == ScopedKey.USER_AREA)
                .map(ScopedKey::key)
                .toList();
    }

    /** Whether the state machine would now allow the caller to revoke a lease. It may read from disk. */
    public boolean mayRevoke(long leaseId) {
        Optional<LeaseState> lease = replica.lease(leaseId);
        try {
            lease.ifPresent(found -> access.requireRevocation(found, replica.leaseKeys(leaseId)));
            return lease.isPresent();
        } catch (StoreException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * The scoped keys that a revocation would delete.
     *
     * @param visible those that the caller may see
     */
    public record Revocation(List<ByteString> keys, List<ByteString> visible) {}

    /** What a revocation would now delete. Fails as the state machine would. It may read from disk. */
    public Revocation revocation(long leaseId) {
        LeaseState lease = replica.lease(leaseId)
                .filter(found -> found.namespace().equals(namespace))
                .orElseThrow(() -> new StoreException(
                        ErrorCode.LEASE_NOT_FOUND,
                        "lease_id: " + leaseId + " (expected: a lease of namespace " + namespace + ")"));
        List<ByteString> keys = replica.leaseKeys(leaseId);
        access.requireRevocation(lease, keys);
        return new Revocation(
                keys,
                keys.stream().filter(key -> all || access.maySee(lease, key)).toList());
    }

    private Stream<ByteString> on(LeaseState lease) {
        return replica.leaseKeys(lease.id()).stream().filter(key -> all || access.maySee(lease, key));
    }
}
