package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ImportBatch;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.Owner;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.authz.CommandPermissions;
import dev.store.raft.keyspace.authz.LeaseAccess;
import dev.store.raft.keyspace.imports.ImportEquivalent;
import dev.store.raft.keyspace.imports.ImportRequests;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.znode.ZnodePermissions;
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
    private final LeaseAttachCache attachCache;
    private final long nowMs;
    private final ApplyRules rules;

    /**
     * @param keysOn returns the keys attached to a lease, including this entry's changes so far
     * @param records all records, including this entry's changes so far
     * @param nowMs the timestamp of the entry
     */
    AccessCheck(
            LeaseTable leases,
            Function<LeaseState, List<ByteString>> keysOn,
            RecordSource records,
            LeaseAttachCache attachCache,
            long nowMs,
            ApplyRules rules) {
        this.leases = leases;
        this.keysOn = keysOn;
        this.records = records;
        this.attachCache = attachCache;
        this.nowMs = nowMs;
        this.rules = rules;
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
                ? Owner.of(command.getPrincipal(), permissions(table, command))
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
        if (!rules.authorizes() || (!enforced && table.mode() != AccessMode.ACCESS_MODE_OBSERVE)) {
            return null;
        }
        if (command.getPrincipal().startsWith(AccessTable.SYSTEM_PREFIX)) {
            invalidateAttachCache(command, scope);
            return null;
        }
        try {
            require(table, command, scope);
            return null;
        } catch (StoreException e) {
            if (enforced) {
                throw e;
            }
            invalidateAttachCache(command, scope);
            return e;
        }
    }

    private void require(AccessTable table, Command command, Scope scope) {
        String principal = command.getPrincipal();
        long credential = command.getCredential();
        if (credential != 0 && !table.credentials().isValid(credential, principal, nowMs)) {
            throw new StoreException(
                    ErrorCode.UNAUTHENTICATED,
                    "the token of \"" + principal
                            + "\" was revoked or has expired (expected: a valid one; log in again)");
        }
        PermissionSet permissions = permissions(table, command);
        CommandChecker checker = new CommandChecker(table, command, scope, permissions);
        CommandPermissions commandPermissions = new CommandPermissions(scope, checker, rules);
        if (command.getGrantsCount() > 0) {
            permissions.requireLeaseWrite(scope.namespace());
        }
        switch (command.getKindCase()) {
            case PUT -> commandPermissions.put(command.getPut());
            case DELETE -> commandPermissions.delete(command.getDelete());
            case TXN -> commandPermissions.txn(command.getTxn());
            case COMPACT -> permissions.require(MANAGE_CLUSTER);
            case GRANT_LEASE, RENEW_LEASES -> permissions.requireLeaseWrite(scope.namespace());
            case REVOKE_LEASE -> checker.revoke(command.getRevokeLease().getLeaseId());
            case CHECKPOINT_LEASES, EXPIRE_LEASES ->
                throw new StoreException(
                        ErrorCode.PERMISSION_DENIED,
                        "only members say how long leases live (expected: another request)");
            case ZNODE -> {
                if (rules.hasZnodes()) {
                    new ZnodePermissions(permissions, scope.namespace()).require(command.getZnode());
                }
            }
            case IMPORT_BATCH -> {
                if (rules.hasImports()) {
                    ImportBatch batch = command.getImportBatch().getBatch();
                    ImportRequests.authorize(permissions, scope.namespace(), batch.getScope());
                    batch.getLeasesList()
                            .forEach(lease -> checker.attach(
                                    lease.getLeaseId(), batch.getScope().getPrefix()));
                    commandPermissions.txn(ImportEquivalent.of(command).getTxn());
                }
            }
            case KIND_NOT_SET -> {}
        }
        command.getRevokesList().forEach(checker::release);
    }

    /** The grants of the caller's roles, whatever the mode. A caller whose token is no longer valid counts as anonymous. */
    PermissionSet grants(AccessTable table, Command command) {
        long credential = command.getCredential();
        return credential == 0 || table.credentials().isValid(credential, command.getPrincipal(), nowMs)
                ? permissions(table, command)
                : table.permissions("", List.of());
    }

    private PermissionSet permissions(AccessTable table, Command command) {
        return table.permissions(command.getPrincipal(), hasOwners() ? command.getRolesList() : List.of());
    }

    private boolean hasOwners() {
        return rules.hasOwners();
    }

    /**
     * Invalidates the {@link LeaseAttachCache} cache for a command that is applied without passing the check. It may attach
     * keys that the cached caller cannot change.
     */
    private void invalidateAttachCache(Command command, Scope scope) {
        CommandPermissions.Checker invalidating = new CommandPermissions.Checker() {
            @Override
            public void require(RequiredPermission require) {
                // The command is applied in any case.
            }

            @Override
            public void attach(long leaseId, ByteString key) {
                attachCache.invalidate(leaseId);
            }
        };
        CommandPermissions commandPermissions = new CommandPermissions(scope, invalidating, rules);
        if (command.hasPut()) {
            commandPermissions.put(command.getPut());
        } else {
            commandPermissions.txn(ImportEquivalent.of(command).getTxn());
        }
    }

    /** Checks the parts of one command. */
    private final class CommandChecker implements CommandPermissions.Checker {
        private final AccessTable table;
        private final Command command;
        private final Scope scope;
        private final PermissionSet permissions;
        private final LeaseAccess access;

        CommandChecker(AccessTable table, Command command, Scope scope, PermissionSet permissions) {
            this.table = table;
            this.command = command;
            this.scope = scope;
            this.permissions = permissions;
            this.access = new LeaseAccess(table, command.getPrincipal(), permissions, rules);
        }

        @Override
        public void require(RequiredPermission require) {
            permissions.require(
                    isPurge()
                            ? RequiredPermission.manage(require.kind(), require.namespace(), require.names())
                            : require);
        }

        private boolean isPurge() {
            return command.getPurge() && rules.hasCleanup();
        }

        /** Every team that uses Consul's locks may write session keys, but only those of its own sessions. */
        @Override
        public void change(NameRange keys) {
            if (!hasOwners()
                    || isPurge()
                    || !keys.overlaps(SESSIONS)
                    || permissions.allows(
                            RequiredPermission.write(AccessKind.ACCESS_KIND_KEYS, scope.namespace(), NameRange.ALL))) {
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
                attachCache.invalidate(leaseId);
                return;
            }
            String caller = command.getRolesCount() == 0
                    ? command.getPrincipal()
                    : command.getPrincipal() + "\0" + String.join("\0", command.getRolesList());
            if (!attachCache.isLast(leaseId, caller, table)) {
                access.requireUse(lease, keysOn.apply(lease));
                attachCache.attaches(leaseId, caller);
            }
            access.requireAttachment(lease, scope.key(key));
        }

        void revoke(long leaseId) {
            LeaseState lease = find(leaseId);
            if (lease != null) {
                access.requireRevocation(lease, keysOn.apply(lease));
            }
        }

        /**
         * A service revokes the lease of a record that it replaces or deletes, such as an instance. The permission on the record decides,
         * regardless of which principal registered it.
         */
        void release(long leaseId) {
            LeaseState lease = find(leaseId);
            if (isPurge()) {
                RequiredPermission.manageAll(scope.namespace()).forEach(permissions::require);
            } else if (lease != null) {
                access.requireKeys(lease, keysOn.apply(lease));
            }
        }

        /** A lease of another namespace counts as missing, so that no error names that namespace. The command cannot touch it. */
        private @Nullable LeaseState find(long leaseId) {
            LeaseState lease = leases.get(leaseId);
            return lease == null || (hasOwners() && !lease.namespace().equals(scope.namespace())) ? null : lease;
        }
    }
}
