package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.Owner;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Command;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes a command against the permissions at its position in the log. A caller that has lost a permission therefore changes nothing
 * with a command that it sent earlier.
 */
final class AccessCheck {
    private static final RequiredPermission MANAGE_CLUSTER =
            RequiredPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE);
    private static final NameRange SESSIONS = NameRange.prefix(ConsulKeys.SESSIONS);

    private final LeaseTable leases;
    private final Function<LeaseState, List<ByteString>> keysOn;
    private final RecordSource records;
    private final LeaseTrust trust;
    private final long nowMs;
    private final int featureLevel;

    /**
     * @param keysOn returns the keys attached to a lease, including this entry's changes so far
     * @param records all records, including this entry's changes so far
     * @param nowMs the timestamp of the entry
     */
    AccessCheck(
            LeaseTable leases,
            Function<LeaseState, List<ByteString>> keysOn,
            RecordSource records,
            LeaseTrust trust,
            long nowMs,
            int featureLevel) {
        this.leases = leases;
        this.keysOn = keysOn;
        this.records = records;
        this.trust = trust;
        this.nowMs = nowMs;
        this.featureLevel = featureLevel;
    }

    /**
     * Whether a principal becomes the owner of what it creates. Internal jobs do not. An anonymous caller does only
     * while access control is enforced: before that, it is usually a program that is about to get a token.
     */
    static boolean canOwn(String principal, AccessTable table) {
        return principal.isEmpty()
                ? table.mode() == AccessMode.ACCESS_MODE_ENFORCE
                : !principal.startsWith(AccessTable.SYSTEM_PREFIX);
    }

    /** The owner of the leases that a command grants; null if they get none. */
    @Nullable
    Owner owner(AccessTable table, Command command) {
        return hasOwners() && canOwn(command.getPrincipal(), table)
                ? Owner.of(command.getPrincipal(), rights(table, command))
                : null;
    }

    /**
     * Fails if access control is enforced and the command is not allowed.
     *
     * @return in observe mode, the error that enforcement would have caused; otherwise null
     */
    @Nullable
    StoreException check(AccessTable table, Command command, Scope scope) {
        boolean enforced = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
        if (featureLevel < FeatureLevel.ACCESS || (!enforced && table.mode() != AccessMode.ACCESS_MODE_OBSERVE)) {
            return null;
        }
        if (command.getPrincipal().startsWith(AccessTable.SYSTEM_PREFIX)) {
            forgetWhoAttached(command, scope);
            return null;
        }
        try {
            demand(table, command, scope);
            return null;
        } catch (StoreException e) {
            if (enforced) {
                throw e;
            }
            forgetWhoAttached(command, scope);
            return e;
        }
    }

    private void demand(AccessTable table, Command command, Scope scope) {
        String principal = command.getPrincipal();
        long credential = command.getCredential();
        if (credential != 0 && !table.credentials().isValid(credential, principal, nowMs)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the token of \"" + principal
                            + "\" was revoked or has expired (expected: a valid one; log in again)");
        }
        PermissionSet rights = rights(table, command);
        Asked asked = new Asked(table, command, scope, rights);
        CommandDemands demands = new CommandDemands(scope, asked, featureLevel);
        if (command.getGrantsCount() > 0) {
            rights.requireLeaseWrite(scope.namespace());
        }
        switch (command.getKindCase()) {
            case PUT -> demands.put(command.getPut());
            case DELETE -> demands.delete(command.getDelete());
            case TXN -> demands.txn(command.getTxn());
            case COMPACT -> rights.require(MANAGE_CLUSTER);
            case GRANT_LEASE, RENEW_LEASES -> rights.requireLeaseWrite(scope.namespace());
            case REVOKE_LEASE -> asked.revoke(command.getRevokeLease().getLeaseId());
            case CHECKPOINT_LEASES, EXPIRE_LEASES ->
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        "only members say how long leases live (expected: another request)");
            case KIND_NOT_SET -> {}
        }
        command.getRevokesList().forEach(asked::release);
    }

    private PermissionSet rights(AccessTable table, Command command) {
        return table.permissions(command.getPrincipal(), hasOwners() ? command.getRolesList() : List.of());
    }

    private boolean hasOwners() {
        return featureLevel >= FeatureLevel.OWNERSHIP;
    }

    /**
     * Invalidates the {@link LeaseTrust} cache for a command that is applied without passing the check. It may attach
     * keys that the cached caller cannot change.
     */
    private void forgetWhoAttached(Command command, Scope scope) {
        CommandDemands.Judge forgetting = new CommandDemands.Judge() {
            @Override
            public void demand(RequiredPermission demand) {
                // The command is applied in any case.
            }

            @Override
            public void attach(long leaseId, ByteString key) {
                trust.unknown(leaseId);
            }
        };
        CommandDemands demands = new CommandDemands(scope, forgetting, featureLevel);
        if (command.hasPut()) {
            demands.put(command.getPut());
        } else if (command.hasTxn()) {
            demands.txn(command.getTxn());
        }
    }

    /** Checks the parts of one command. */
    private final class Asked implements CommandDemands.Judge {
        private final AccessTable table;
        private final Command command;
        private final Scope scope;
        private final PermissionSet rights;
        private final LeaseAccess access;

        Asked(AccessTable table, Command command, Scope scope, PermissionSet rights) {
            this.table = table;
            this.command = command;
            this.scope = scope;
            this.rights = rights;
            this.access = new LeaseAccess(table, command.getPrincipal(), rights, featureLevel);
        }

        @Override
        public void demand(RequiredPermission demand) {
            rights.require(demand);
        }

        /** Every team that uses Consul's locks may write session keys, but only those of its own sessions. */
        @Override
        public void change(NameRange keys) {
            if (!hasOwners()
                    || !keys.overlaps(SESSIONS)
                    || rights.allows(RequiredPermission.write(AccessKind.ACCESS_KIND_KEYS, scope.namespace(), NameRange.ALL))) {
                return;
            }
            ByteString first = SESSIONS.contains(keys.from()) ? keys.from() : SESSIONS.from();
            KeyRange rest = new KeyRange(scope.key(first), KeyRange.successor(scope.key(ConsulKeys.SESSIONS)));
            try (KeyspaceView.KeyCursor cursor = records.cursor(rest, false)) {
                while (cursor.next() && keys.contains(ScopedKey.key(cursor.scopedKey()))) {
                    LeaseState lease = leases.get(cursor.keyRecord().leaseId());
                    if (lease != null && access.isForeign(lease)) {
                        throw access.foreign(lease);
                    }
                }
            }
        }

        /** A key that the other users of a lease may not change would keep them from revoking it. */
        @Override
        public void attach(long leaseId, ByteString key) {
            LeaseState lease = find(leaseId);
            if (lease == null) {
                // The command itself may grant the lease, with an id that an earlier lease had.
                trust.unknown(leaseId);
                return;
            }
            String caller = command.getRolesCount() == 0
                    ? command.getPrincipal()
                    : command.getPrincipal() + "\0" + String.join("\0", command.getRolesList());
            if (!trust.isLast(leaseId, caller, table)) {
                access.demandUse(lease, keysOn.apply(lease));
                trust.attaches(leaseId, caller);
            }
            access.demandAttachment(lease, scope.key(key));
        }

        void revoke(long leaseId) {
            LeaseState lease = find(leaseId);
            if (lease != null) {
                access.demandRevocation(lease, keysOn.apply(lease));
            }
        }

        /**
         * A service revokes the lease of a record that it replaces or deletes, such as an instance. The permission on the record decides,
         * regardless of which principal registered it.
         */
        void release(long leaseId) {
            LeaseState lease = find(leaseId);
            if (lease != null) {
                access.demandKeys(lease, keysOn.apply(lease));
            }
        }

        /** A lease of another namespace counts as missing, so that no error names that namespace. The command cannot touch it. */
        private @Nullable LeaseState find(long leaseId) {
            LeaseState lease = leases.get(leaseId);
            return lease == null || (hasOwners() && !lease.namespace().equals(scope.namespace())) ? null : lease;
        }
    }
}
