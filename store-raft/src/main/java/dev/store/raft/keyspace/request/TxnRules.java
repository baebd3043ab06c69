package dev.store.raft.keyspace.request;

import dev.store.api.Limits;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.v1.Command;

/** The protocol whose semantics and limits apply to a put, deletion or transaction. */
public enum TxnRules {
    STORE(Limits.VALUE_BYTES, Limits.TXN_DEPTH, Limits.RESULT_BYTES),

    /**
     * The rules of etcd. Nested compares see the state before the transaction. A range is
     * returned whole or fails the command, and its count ignores the revision filters. A put checks its lease before its key.
     */
    ETCD(Limits.REQUEST_BYTES, Limits.ETCD_TXN_DEPTH, Limits.ETCD_RESULT_BYTES);

    final int valueBytes;
    final int depth;
    private final int resultBytes;

    TxnRules(int valueBytes, int depth, int resultBytes) {
        this.valueBytes = valueBytes;
        this.depth = depth;
        this.resultBytes = resultBytes;
    }

    /** The limit on the results of a command, given a {@link ApplyRules#heapDivisor}. Store's own limit fits every heap. */
    public int resultBytes(int divisor) {
        return Math.max(Limits.RESULT_BYTES, resultBytes / divisor);
    }

    /** The rules that a command asks for. Entries of an old feature level ignore its flag. */
    public static TxnRules of(Command command, ApplyRules rules) {
        return command.getEtcdRules() && rules.hasEtcdRules() ? ETCD : STORE;
    }
}
