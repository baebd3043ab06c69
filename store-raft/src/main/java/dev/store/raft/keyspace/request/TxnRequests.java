package dev.store.raft.keyspace.request;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.ScopedKey;
import java.util.List;

/** Validates transactions: their size and nesting depth, and that no branch changes a key twice. */
public final class TxnRequests {
    private final TxnRules rules;
    private final boolean writes;
    private final int maxOperations;

    private TxnRequests(TxnRules rules, boolean writes, int maxOperations) {
        this.rules = rules;
        this.writes = writes;
        this.maxOperations = maxOperations;
    }

    /**
     * Validates a whole transaction before it is proposed or read.
     *
     * @return whether it has a put or delete on any path; if not, it is read-only
     */
    public static boolean check(Txn txn) {
        return check(txn, TxnRules.STORE);
    }

    /**
     * Validates a transaction with another limit on operations, for an adapter that needs several operations for each
     * of its client's.
     */
    public static boolean check(Txn txn, int maxOperations) {
        return check(txn, TxnRules.STORE, maxOperations);
    }

    /** Validates a transaction under the rules of a protocol. */
    public static boolean check(Txn txn, TxnRules rules) {
        return check(txn, rules, Limits.TXN_OPERATIONS);
    }

    private static boolean check(Txn txn, TxnRules rules, int maxOperations) {
        boolean writes = writes(txn);
        new TxnRequests(rules, writes, maxOperations).checkLevel(txn, maxOperations, 1);
        checkBranches(txn);
        return writes;
    }

    /** Whether a transaction puts or deletes anything, whichever branch is taken. */
    public static boolean writes(Txn txn) {
        return writes(txn.getThenList()) || writes(txn.getOtherwiseList());
    }

    private static boolean writes(List<TxnOp> ops) {
        for (TxnOp op : ops) {
            if (op.hasPut() || op.hasDelete() || (op.hasTxn() && writes(op.getTxn()))) {
                return true;
            }
        }
        return false;
    }

    private void checkLevel(Txn txn, int budget, int depth) {
        if (depth > rules.depth) {
            throw Requests.invalid("txn: nested " + depth + " deep (expected: at most " + rules.depth + ")");
        }
        int size = Math.max(txn.getComparesCount(), Math.max(txn.getThenCount(), txn.getOtherwiseCount()));
        if (size > budget) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "txn: " + (maxOperations - budget + size) + " operations or compares (expected: at most "
                            + maxOperations + " along any path)");
        }
        txn.getComparesList().forEach(this::checkCompare);
        LockGuards.check(txn.getRequiredLocksList());
        for (List<TxnOp> branch : List.of(txn.getThenList(), txn.getOtherwiseList())) {
            for (TxnOp op : branch) {
                checkOp(op, budget - size, depth);
            }
        }
    }

    private void checkOp(TxnOp op, int budget, int depth) {
        switch (op.getOpCase()) {
            case PUT -> Requests.put(op.getPut(), rules);
            case DELETE -> Requests.delete(op.getDelete());
            case RANGE -> checkRange(op.getRange());
            case TXN -> checkLevel(op.getTxn(), budget, depth + 1);
            case OP_NOT_SET -> throw Requests.invalid("txn operation: not set (expected: put, delete, range or txn)");
        }
    }

    private void checkRange(Range range) {
        if (rules == TxnRules.STORE) {
            Requests.range(range);
        } else {
            // etcd accepts any limit and any revision filters.
            Requests.range(ScopedKey.DEFAULT_NAMESPACE, range.getKeys());
        }
        if (!range.getContinuation().isEmpty()) {
            throw Requests.invalid("continuation: set (expected: empty within a transaction)");
        }
        // Reading a past revision inside a write once made etcd's replicas diverge (fixed in 3.7). The compaction
        // revision at apply may differ from the one when the entry was proposed.
        if (writes && range.getRevision() != 0) {
            throw Requests.invalid(
                    "revision: " + range.getRevision() + " (expected: 0 within a transaction that writes)");
        }
    }

    private void checkCompare(Compare compare) {
        Requests.range(ScopedKey.DEFAULT_NAMESPACE, compare.getKeys());
        if (compare.getOperatorValue() < 0 || compare.getOperatorValue() > 5) {
            throw Requests.invalid("compare.operator: " + compare.getOperatorValue() + " (expected: 0 to 5)");
        }
        switch (compare.getTargetCase()) {
            case VERSION -> Requests.nonNegative("compare.version", compare.getVersion());
            case CREATE_REVISION -> Requests.nonNegative("compare.create_revision", compare.getCreateRevision());
            case MOD_REVISION -> Requests.nonNegative("compare.mod_revision", compare.getModRevision());
            case LEASE_ID -> Requests.nonNegative("compare.lease_id", compare.getLeaseId());
            case VALUE -> {
                if (compare.getValue().size() > rules.valueBytes) {
                    throw new StoreException(
                            ErrorCode.TOO_LARGE,
                            "compare.value: " + compare.getValue().size() + " bytes (expected: at most "
                                    + rules.valueBytes + ")");
                }
            }
            case EXISTS -> {
                if (compare.getOperatorValue() > Compare.Operator.OPERATOR_NOT_EQUAL_VALUE) {
                    throw Requests.invalid("compare.operator: " + compare.getOperator()
                            + " (expected: EQUAL or NOT_EQUAL together with exists)");
                }
            }
            case TARGET_NOT_SET ->
                throw Requests.invalid(
                        "compare.target: not set (expected: value, version, create_revision, mod_revision, lease_id or exists)");
        }
    }

    private static void checkBranches(Txn txn) {
        checkBranch(txn.getThenList());
        checkBranch(txn.getOtherwiseList());
    }

    private static TxnChanges checkBranch(List<TxnOp> ops) {
        TxnChanges changes = new TxnChanges();
        for (TxnOp op : ops) {
            if (op.hasPut()) {
                ByteString key =
                        ScopedKey.of(ScopedKey.DEFAULT_NAMESPACE, op.getPut().getKey());
                if (op.getPut().getAppendRevision()) {
                    changes.addSequentialPut(key);
                } else {
                    changes.addPut(key);
                }
            } else if (op.hasDelete()) {
                changes.addDelete(Requests.range(
                        ScopedKey.DEFAULT_NAMESPACE, op.getDelete().getKeys()));
            } else if (op.hasTxn()) {
                changes.addNested(
                        checkBranch(op.getTxn().getThenList()),
                        checkBranch(op.getTxn().getOtherwiseList()));
            }
        }
        return changes;
    }
}
