package dev.store.raft.keyspace.authz;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines the permissions that a write requires. It covers each operation, both branches of a transaction, its
 * compares, and the values that it returns. A caller that lacks any one of these permissions learns nothing from the
 * other operations.
 */
public final class CommandPermissions {
    private static final List<AccessAction> READ = List.of(AccessAction.ACCESS_ACTION_READ);
    private static final List<AccessAction> READ_OR_WRITE =
            List.of(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE);

    private final Scope scope;
    private final Checker checker;
    private final ApplyRules rules;

    /** Receives each required permission, and throws if the caller lacks it. */
    public interface Checker {
        void require(RequiredPermission require);

        /** The command attaches a key, relative to its scope, to a lease. */
        void attach(long leaseId, ByteString key);

        /** The command puts or deletes these user keys. The permission to write them has already been checked. */
        default void change(NameRange keys) {}
    }

    public CommandPermissions(Scope scope, Checker checker, ApplyRules rules) {
        this.rules = rules;
        this.scope = scope;
        this.checker = checker;
    }

    public void put(Put put) {
        put(put, false);
    }

    /**
     * @param creates whether the put happens only if the key does not exist
     */
    private void put(Put put, boolean creates) {
        locks(put.getRequiredLocksList());
        KeySelector.Builder key = KeySelector.newBuilder();
        boolean settingsUnchanged =
                put.getKeepValue() || (creates && put.getValue().isEmpty());
        change(
                (put.getAppendRevision() ? key.setPrefix(put.getKey()) : key.setKey(put.getKey())).build(),
                settingsUnchanged);
        if (put.getReturnPrevious() && isUserArea()) {
            read(NameRange.of(put.getKey()));
        }
        if (put.getLeaseId() != 0) {
            checker.attach(put.getLeaseId(), put.getKey());
        }
    }

    public void delete(Delete delete) {
        locks(delete.getRequiredLocksList());
        change(delete.getKeys(), false);
        if (delete.getReturnPrevious() && isUserArea()) {
            read(NameRange.of(delete.getKeys()));
        }
    }

    public void txn(Txn txn) {
        locks(txn.getRequiredLocksList());
        if (isUserArea()) {
            txn.getComparesList().forEach(this::compare);
        }
        txn.getThenList().forEach(operation -> operation(operation, txn.getComparesList()));
        txn.getOtherwiseList().forEach(operation -> operation(operation, List.of()));
    }

    private void operation(TxnOp operation, List<Compare> holding) {
        switch (operation.getOpCase()) {
            case PUT -> put(operation.getPut(), isMissing(operation.getPut().getKey(), holding));
            case DELETE -> delete(operation.getDelete());
            case RANGE -> {
                // Services read records to build their response, and authorize that response themselves.
                if (isUserArea()) {
                    read(NameRange.of(operation.getRange().getKeys()));
                }
            }
            case TXN -> txn(operation.getTxn());
            case OP_NOT_SET -> {}
        }
    }

    private static boolean isMissing(ByteString key, List<Compare> holding) {
        return holding.stream()
                .anyMatch(compare -> compare.getTargetCase() == Compare.TargetCase.EXISTS
                        && !compare.getExists()
                        && compare.getOperator() == Compare.Operator.OPERATOR_EQUAL
                        && compare.getKeys().getKey().equals(key));
    }

    /** The permission that deleting a scoped key requires; null if it requires none. */
    static @Nullable RequiredPermission toChange(ByteString scopedKey, ApplyRules rules) {
        Scope scope = new Scope(ScopedKey.namespace(scopedKey), ScopedKey.area(scopedKey));
        KeySelector key =
                KeySelector.newBuilder().setKey(ScopedKey.key(scopedKey)).build();
        return toChange(scope, key, false, rules);
    }

    private static @Nullable RequiredPermission toChange(
            Scope scope, KeySelector keys, boolean settingsUnchanged, ApplyRules rules) {
        if (scope.area() == ScopedKey.USER_AREA) {
            return RequiredPermission.write(
                    AccessKind.ACCESS_KIND_KEYS, scope.namespace(), governing(NameRange.of(keys), rules));
        }
        RecordResource records = RecordResource.of(keys);
        if (records == null) {
            return null;
        }
        AccessAction action = records.isSettings() && !settingsUnchanged
                ? AccessAction.ACCESS_ACTION_MANAGE
                : AccessAction.ACCESS_ACTION_WRITE;
        return new RequiredPermission(List.of(action), records.kind(), scope.namespace(), records.names());
    }

    /**
     * @param settingsUnchanged whether the write leaves the management settings in a record unchanged or empty, so that it
     *     needs only write permission
     */
    private void change(KeySelector keys, boolean settingsUnchanged) {
        RequiredPermission require = toChange(scope, keys, settingsUnchanged, rules);
        if (require != null) {
            checker.require(require);
        }
        if (isUserArea()) {
            checker.change(NameRange.of(keys));
        }
    }

    /** A Consul put must check whether its key is locked, so a writer may compare the existence and revision of companion keys. */
    private void compare(Compare compare) {
        NameRange names = NameRange.of(compare.getKeys());
        NameRange governing = governing(names, rules);
        if (!governing.equals(names) && (compare.hasExists() || compare.hasModRevision())) {
            checker.require(
                    new RequiredPermission(READ_OR_WRITE, AccessKind.ACCESS_KIND_KEYS, scope.namespace(), governing));
        } else {
            read(names);
        }
    }

    private void read(NameRange names) {
        checker.require(
                new RequiredPermission(READ, AccessKind.ACCESS_KIND_KEYS, scope.namespace(), governing(names, rules)));
    }

    private static NameRange governing(NameRange names, ApplyRules rules) {
        return rules.hasOwners() ? ConsulKeys.governing(names) : names;
    }

    private void locks(List<LockGuard> locks) {
        for (LockGuard lock : locks) {
            checker.require(RequiredPermission.any(
                    AccessKind.ACCESS_KIND_LOCKS, scope.namespace(), NameRange.of(lock.getName())));
        }
    }

    private boolean isUserArea() {
        return scope.area() == ScopedKey.USER_AREA;
    }
}
