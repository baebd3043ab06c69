package dev.store.server.kernel.quota;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.znode.ZnodeGrowth;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ZnodeCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Estimates how much a command may add to the quota usage of its namespace.
 *
 * <p>The estimate is made before the command is proposed, when the outcome of its compares is not known. For a
 * transaction, it therefore uses the branch that adds more. In a nested transaction every put counts, and nothing is
 * subtracted for deleted keys or smaller values.
 */
final class UsageGrowth {
    /** Bounds the work for one command. Deletions beyond this many keys are not credited. */
    private static final int MAX_SCANNED = 10_000;

    private final Scope scope;
    private final int leases;
    private final List<Branch> branches = new ArrayList<>();
    private final ZnodeCommand znodes;
    private boolean writes;

    /**
     * The operations of one outcome of a command.
     *
     * @param nested puts that may or may not run
     */
    private record Branch(List<Put> puts, List<Put> nested, List<Delete> deletes) {}

    UsageGrowth(String namespace, Command command) {
        scope = command.getArea() == Area.AREA_RECORDS ? Scope.records(namespace) : Scope.user(namespace);
        znodes = command.getZnode();
        int granted = command.getGrantsCount() + (command.hasGrantLease() || znodes.hasOpen() ? 1 : 0);
        leases = Math.max(0, granted - command.getRevokesCount());
        if (command.hasPut()) {
            addBranch(List.of(TxnOp.newBuilder().setPut(command.getPut()).build()));
        } else if (command.hasTxn() && !(isOfRecords() && QuotaExemptions.deletesConfiguration(command.getTxn()))) {
            addBranch(command.getTxn().getThenList());
            addBranch(command.getTxn().getOtherwiseList());
        }
    }

    /** The growth of a transaction of records whose conditions hold. */
    private UsageGrowth(String namespace, List<TxnOp> operations) {
        scope = Scope.records(namespace);
        znodes = ZnodeCommand.getDefaultInstance();
        leases = 0;
        addBranch(operations);
    }

    private void addBranch(List<TxnOp> operations) {
        Branch branch = new Branch(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Set<List<String>> deleted = isOfRecords() ? QuotaExemptions.deletedEntries(operations) : Set.of();
        // A deleted entry is archived right after the transaction, and then counts neither with its history nor its
        // last version.
        for (List<String> entry : deleted) {
            branch.deletes.add(records(RecordKind.CONFIG, entry));
            branch.deletes.add(records(RecordKind.CONFIG_VERSION, entry));
        }
        for (TxnOp operation : operations) {
            if (QuotaExemptions.writesOneOf(operation, deleted)) {
                continue;
            }
            if (operation.hasDelete()) {
                branch.deletes.add(operation.getDelete());
            } else {
                addPuts(operation, operation.hasPut() ? branch.puts : branch.nested);
            }
        }
        branches.add(branch);
    }

    private static Delete records(RecordKind kind, List<String> entry) {
        return Delete.newBuilder()
                .setKeys(KeySelector.newBuilder().setPrefix(RecordKey.of(kind, entry.get(0), entry.get(1))))
                .build();
    }

    private void addPuts(TxnOp operation, List<Put> puts) {
        if (operation.hasTxn()) {
            Txn txn = operation.getTxn();
            txn.getThenList().forEach(inner -> addPuts(inner, puts));
            txn.getOtherwiseList().forEach(inner -> addPuts(inner, puts));
        } else if (operation.hasPut() && !(isOfRecords() && QuotaExemptions.isBookkeeping(operation.getPut()))) {
            writes = true;
            if (!operation.getPut().getKeepValue()) {
                puts.add(operation.getPut());
            }
        }
    }

    /** How many leases the command adds. */
    int leases() {
        return leases;
    }

    /** How often the command counts against the write rate. A request that only deletes does not. */
    long writes() {
        return writes || leases > 0
                ? 1
                : znodes.getWrites().getTxnsList().stream()
                        .filter(txn -> txn.getOpsList().stream().anyMatch(ZnodeGrowth::isPut))
                        .count();
    }

    /** An upper bound that needs no read: it assumes that all keys are new and that nothing is deleted. */
    StorageUsage atMost() {
        StorageUsage most = usage(ZnodeGrowth.of(znodes, path -> null));
        for (Branch branch : branches) {
            StorageUsage sum = StorageUsage.NONE;
            for (Put put : branch.puts) {
                sum = sum.plus(size(put));
            }
            for (Put put : branch.nested) {
                sum = sum.plus(size(put));
            }
            most = most.max(sum);
        }
        return most;
    }

    /** The net growth, given what is stored now. */
    StorageUsage net(KeyspaceView view) {
        StorageUsage most = usage(ZnodeGrowth.of(znodes, path -> ZnodeGrowth.read(view, scope, path)));
        for (Branch branch : branches) {
            StorageUsage sum = StorageUsage.NONE;
            for (Put put : branch.puts) {
                sum = sum.plus(net(put, view));
            }
            for (Put put : branch.nested) {
                sum = sum.plus(net(put, view).max(StorageUsage.NONE));
            }
            most = most.max(afterDeletions(sum, branch.deletes, view));
        }
        return most;
    }

    /** What a transaction of records adds if its conditions hold. Unlike {@link #net}, it can be negative. */
    static StorageUsage effect(String namespace, List<TxnOp> operations, KeyspaceView view) {
        UsageGrowth growth = new UsageGrowth(namespace, operations);
        Branch branch = growth.branches.get(0);
        StorageUsage sum = StorageUsage.NONE;
        for (Put put : branch.puts) {
            sum = sum.plus(growth.net(put, view));
        }
        // The deletions are credited until they make up for what is added, which they never do for this amount.
        StorageUsage ample = new StorageUsage(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2);
        return growth.afterDeletions(sum.plus(ample), branch.deletes, view).minus(ample);
    }

    /** The histories of deleted entries that count again after a transaction of records, because it brings their names back. */
    static StorageUsage revived(String namespace, List<TxnOp> operations, KeyspaceView view) {
        StorageUsage sum = StorageUsage.NONE;
        for (TxnOp operation : operations) {
            ByteString key = operation.getDelete().getKeys().getKey();
            if (key.startsWith(RecordKey.of(RecordKind.CONFIG_DELETED))) {
                ByteString scoped = Scope.records(namespace).key(key);
                sum = sum.minus(StorageUsage.of(scoped, view.get(scoped, 0).orElse(null)));
            }
        }
        return sum;
    }

    private StorageUsage net(Put put, KeyspaceView view) {
        ByteString key = scope.key(put.getKey());
        KeyRecord present = put.getAppendRevision() ? null : view.get(key, 0).orElse(null);
        return isOfRecords() && QuotaExemptions.passesWhenFull(scope, put, present, view)
                ? StorageUsage.NONE
                : size(put).minus(StorageUsage.of(key, present));
    }

    /** Subtracts the deleted keys, each once, and stops as soon as they make up for what is added. */
    private StorageUsage afterDeletions(StorageUsage added, List<Delete> deletes, KeyspaceView view) {
        StorageUsage left = added;
        Set<ByteString> credited = new HashSet<>();
        int scanned = 0;
        for (Delete delete : deletes) {
            KeyRange range = Requests.range(scope, delete.getKeys());
            try (KeyspaceView.KeyCursor cursor = view.scan(range, 0)) {
                while ((left.keys() > 0 || left.bytes() > 0) && scanned++ < MAX_SCANNED && cursor.next()) {
                    if (credited.add(cursor.scopedKey())) {
                        // The history of a deleted entry counts again when its name returns, but does not prevent that.
                        left = left.minus(StorageUsage.of(cursor.scopedKey(), cursor.keyRecord())
                                .max(StorageUsage.NONE));
                    }
                }
            }
        }
        return left;
    }

    private static StorageUsage usage(ZnodeGrowth growth) {
        return new StorageUsage(growth.nodes(), growth.bytes());
    }

    private static StorageUsage size(Put put) {
        return new StorageUsage(
                1,
                put.getKey().size()
                        + (put.getAppendRevision() ? Long.BYTES : 0L)
                        + put.getValue().size());
    }

    private boolean isOfRecords() {
        return scope.area() == ScopedKey.RECORD_AREA;
    }
}
