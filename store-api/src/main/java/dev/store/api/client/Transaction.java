package dev.store.api.client;

import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import java.util.List;
import java.util.Objects;

/**
 * An atomic if/then/else transaction. If all conditions are true, the first list of operations is applied in order,
 * otherwise the second, at one revision. Created by {@link Op#txn}; immutable. A transaction is itself an operation,
 * and can be nested 4 deep.
 *
 * <pre>{@code
 * Op.txn()
 *     .when(Condition.missing("lock"))
 *     .then(Op.put("lock", "me").lease(lease))
 *     .otherwise(Op.get("lock"))
 * }</pre>
 */
public final class Transaction implements Op {
    static final Transaction EMPTY = new Transaction(Txn.getDefaultInstance());

    private final Txn txn;

    private Transaction(Txn txn) {
        this.txn = txn;
    }

    /** Adds conditions, all of which must be true. */
    public Transaction when(Condition... conditions) {
        return when(List.of(conditions));
    }

    /** Adds conditions, all of which must be true. */
    public Transaction when(List<Condition> conditions) {
        Txn.Builder builder = txn.toBuilder();
        for (Condition condition : conditions) {
            builder.addCompares(condition.toProto());
        }
        return new Transaction(builder.build());
    }

    /** Adds operations to run if all conditions are true. */
    public Transaction then(Op... ops) {
        return then(List.of(ops));
    }

    /** Adds operations to run if all conditions are true. */
    public Transaction then(List<? extends Op> ops) {
        Txn.Builder builder = txn.toBuilder();
        for (Op op : ops) {
            builder.addThen(proto(op));
        }
        return new Transaction(builder.build());
    }

    /** Adds operations to run if any condition is false. */
    public Transaction otherwise(Op... ops) {
        return otherwise(List.of(ops));
    }

    /** Adds operations to run if any condition is false. */
    public Transaction otherwise(List<? extends Op> ops) {
        Txn.Builder builder = txn.toBuilder();
        for (Op op : ops) {
            builder.addOtherwise(proto(op));
        }
        return new Transaction(builder.build());
    }

    /**
     * Requires that this fencing token still holds the lock. Otherwise the whole transaction fails with LOCK_NOT_HELD
     * and changes nothing. At most 16 locks can be required.
     */
    public Transaction requireLock(String name, long token) {
        return new Transaction(txn.toBuilder()
                .addRequiredLocks(LockGuard.newBuilder().setName(name).setToken(token))
                .build());
    }

    Txn toProto() {
        return txn;
    }

    /** Whether either list, or a nested one, has a put or a delete. */
    boolean writes() {
        return writes(txn);
    }

    private static boolean writes(Txn txn) {
        return writes(txn.getThenList()) || writes(txn.getOtherwiseList());
    }

    private static boolean writes(List<TxnOp> ops) {
        for (TxnOp op : ops) {
            boolean writes = switch (op.getOpCase()) {
                case PUT, DELETE -> true;
                case TXN -> writes(op.getTxn());
                case RANGE, OP_NOT_SET -> false;
            };
            if (writes) {
                return true;
            }
        }
        return false;
    }

    private static TxnOp proto(Op op) {
        TxnOp.Builder builder = TxnOp.newBuilder();
        switch (Objects.requireNonNull(op, "op")) {
            case PutOp put -> builder.setPut(put.toProto());
            case DeleteOp delete -> builder.setDelete(delete.toProto());
            case RangeOp range -> builder.setRange(range.toProto());
            case Transaction txn -> builder.setTxn(txn.toProto());
        }
        return builder.build();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Transaction that && txn.equals(that.txn);
    }

    @Override
    public int hashCode() {
        return txn.hashCode();
    }

    @Override
    public String toString() {
        return "txn " + txn;
    }
}
