package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.GrantLease;

/**
 * Builds one transaction on the records (the internal keys of discovery, configuration, locks and other services) of
 * one namespace.
 */
public final class RecordCommand {
    private final Command.Builder command;
    private final Txn.Builder txn = Txn.newBuilder();

    private RecordCommand(Command.Builder command) {
        this.command = command;
    }

    /**
     * Starts a transaction in the caller's namespace. If the caller has an operation id, an attempt that changes
     * nothing is not recorded for deduplication. The same operation can therefore be retried with a different
     * transaction (optimistic concurrency), and at most one attempt takes effect.
     */
    public static RecordCommand by(Caller caller) {
        return new RecordCommand(
                caller.command().setArea(Area.AREA_RECORDS).setForgetWithoutEffect(caller.operation() != null));
    }

    /**
     * Marks this as the operation's last attempt, so that it is recorded for deduplication even if it changes nothing.
     * Earlier requests that the client has abandoned can then no longer take effect, however late they arrive.
     */
    public RecordCommand lastAttempt() {
        command.setForgetWithoutEffect(false);
        return this;
    }

    /** Marks the transaction as a purge, which needs the action manage instead of write, and passes every quota. */
    public RecordCommand asPurge() {
        command.setPurge(true);
        return this;
    }

    /** Grants a lease if the transaction takes effect. */
    public RecordCommand grant(long leaseId, long ttlMs) {
        command.addGrants(GrantLease.newBuilder().setLeaseId(leaseId).setTtlMs(ttlMs));
        return this;
    }

    /** Revokes a lease, if it exists, after the transaction has taken effect. */
    public RecordCommand revoke(long leaseId) {
        command.addRevokes(leaseId);
        return this;
    }

    /** Requires that no record has a key with this prefix. */
    public RecordCommand whenNoneStartsWith(ByteString prefix) {
        return whenMissing(KeySelector.newBuilder().setPrefix(prefix).build());
    }

    /** Requires that none of these records exists. */
    public RecordCommand whenMissing(KeySelector keys) {
        txn.addCompares(Compare.newBuilder()
                .setKeys(keys)
                .setOperator(Compare.Operator.OPERATOR_EQUAL)
                .setExists(false));
        return this;
    }

    /** Requires that a lock is held with this fencing token. Otherwise the command fails with {@code LOCK_NOT_HELD}. */
    public RecordCommand requireLock(String name, long token) {
        txn.addRequiredLocks(LockGuard.newBuilder().setName(name).setToken(token));
        return this;
    }

    /** Requires that a record does not exist. */
    public RecordCommand whenMissing(ByteString key) {
        return whenMissing(one(key));
    }

    /** Requires that a record exists. */
    public RecordCommand whenPresent(ByteString key) {
        return when(key, compare -> compare.setExists(true));
    }

    /** Requires that a record exists and has this value. */
    public RecordCommand whenEqual(ByteString key, MessageLite value) {
        return when(key, compare -> compare.setValue(value.toByteString()));
    }

    /** Requires that a record was last written at this revision; 0 means that it does not exist. */
    public RecordCommand whenModifiedAt(ByteString key, long revision) {
        return when(key, compare -> compare.setModRevision(revision));
    }

    /** Requires that a record was created at this revision; 0 means that it does not exist. */
    public RecordCommand whenCreatedAt(ByteString key, long revision) {
        return when(key, compare -> compare.setCreateRevision(revision));
    }

    /** Requires that no record with this key prefix was written after the revision. */
    public RecordCommand whenNonePutAfter(ByteString prefix, long revision) {
        return whenNonePutAfter(KeySelector.newBuilder().setPrefix(prefix).build(), revision);
    }

    /** Requires that a record is missing, or was not written after the revision. */
    public RecordCommand whenNotPutAfter(ByteString key, long revision) {
        return whenNonePutAfter(one(key), revision);
    }

    /** Requires that none of these records was written after the revision. */
    public RecordCommand whenNonePutAfter(KeySelector keys, long revision) {
        txn.addCompares(Compare.newBuilder()
                .setKeys(keys)
                .setOperator(Compare.Operator.OPERATOR_LESS_OR_EQUAL)
                .setModRevision(revision));
        return this;
    }

    private RecordCommand when(ByteString key, java.util.function.UnaryOperator<Compare.Builder> target) {
        txn.addCompares(
                target.apply(Compare.newBuilder().setKeys(one(key)).setOperator(Compare.Operator.OPERATOR_EQUAL)));
        return this;
    }

    /** Puts a record. */
    public RecordCommand put(ByteString key, MessageLite value) {
        return put(key, value, 0);
    }

    /** Puts a record that is attached to a lease. */
    public RecordCommand put(ByteString key, MessageLite value, long leaseId) {
        txn.addThen(TxnOp.newBuilder()
                .setPut(Put.newBuilder()
                        .setKey(key)
                        .setValue(value.toByteString())
                        .setLeaseId(leaseId)));
        return this;
    }

    /** Replaces the value of an existing record, which stays attached to its lease. */
    public RecordCommand putKeepingLease(ByteString key, MessageLite value) {
        txn.addThen(TxnOp.newBuilder()
                .setPut(Put.newBuilder()
                        .setKey(key)
                        .setValue(value.toByteString())
                        .setKeepLease(true)));
        return this;
    }

    /** Puts a record unless it exists. */
    public RecordCommand putIfMissing(ByteString key, MessageLite value) {
        txn.addThen(TxnOp.newBuilder()
                .setTxn(Txn.newBuilder()
                        .addCompares(exists(key, false))
                        .addThen(TxnOp.newBuilder()
                                .setPut(Put.newBuilder().setKey(key).setValue(value.toByteString())))));
        return this;
    }

    /** Rewrites a record unchanged, if it exists, so that its modification revision becomes that of the transaction. */
    public RecordCommand touch(ByteString key) {
        txn.addThen(TxnOp.newBuilder()
                .setTxn(Txn.newBuilder()
                        .addCompares(exists(key, true))
                        .addThen(TxnOp.newBuilder()
                                .setPut(Put.newBuilder().setKey(key).setKeepValue(true)))));
        return this;
    }

    private static Compare exists(ByteString key, boolean exists) {
        return Compare.newBuilder()
                .setKeys(one(key))
                .setOperator(Compare.Operator.OPERATOR_EQUAL)
                .setExists(exists)
                .build();
    }

    /** Puts a record, and returns the previous one in the result. */
    public RecordCommand putReturningPrevious(ByteString key, MessageLite value) {
        txn.addThen(TxnOp.newBuilder()
                .setPut(Put.newBuilder()
                        .setKey(key)
                        .setValue(value.toByteString())
                        .setReturnPrevious(true)));
        return this;
    }

    /** Deletes the records in a key range. The end is exclusive. */
    public RecordCommand deleteBetween(ByteString start, ByteString end) {
        txn.addThen(TxnOp.newBuilder()
                .setDelete(Delete.newBuilder()
                        .setKeys(KeySelector.newBuilder()
                                .setSpan(KeySpan.newBuilder().setStart(start).setEnd(end)))));
        return this;
    }

    /** Reads a record, including the effect of the transaction's earlier operations. */
    public RecordCommand thenRead(ByteString key) {
        txn.addThen(TxnOp.newBuilder().setRange(Range.newBuilder().setKeys(one(key))));
        return this;
    }

    /** Deletes a record if it exists. */
    public RecordCommand delete(ByteString key) {
        txn.addThen(TxnOp.newBuilder().setDelete(Delete.newBuilder().setKeys(one(key))));
        return this;
    }

    /** Deletes all records with this key prefix. */
    public RecordCommand deleteAll(ByteString prefix) {
        txn.addThen(TxnOp.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(KeySelector.newBuilder().setPrefix(prefix))));
        return this;
    }

    /** Adds an arbitrary operation. */
    public RecordCommand then(TxnOp operation) {
        txn.addThen(operation);
        return this;
    }

    /** Adds an operation that runs if the conditions do not hold, such as a read that finds the reason. */
    public RecordCommand otherwise(TxnOp operation) {
        txn.addOtherwise(operation);
        return this;
    }

    /** Reads a record if the conditions do not hold. */
    public RecordCommand otherwiseRead(ByteString key) {
        txn.addOtherwise(TxnOp.newBuilder().setRange(Range.newBuilder().setKeys(one(key))));
        return this;
    }

    /** Builds the command. In its result, {@code txn.succeeded} tells whether the conditions held. */
    public Command build() {
        return command.setTxn(txn).build();
    }

    private static KeySelector one(ByteString key) {
        return KeySelector.newBuilder().setKey(key).build();
    }
}
