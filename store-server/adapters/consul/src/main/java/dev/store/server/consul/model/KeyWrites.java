package dev.store.server.consul.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the operations and compares of the Store transactions that write Consul's keys. */
public final class KeyWrites {
    private KeyWrites() {}

    public static TxnOp put(ByteString key, ByteString value, long lease) {
        return TxnOp.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(value).setLeaseId(lease))
                .build();
    }

    static TxnOp delete(KeySelector keys) {
        return TxnOp.newBuilder().setDelete(Delete.newBuilder().setKeys(keys)).build();
    }

    static TxnOp delete(ByteString key) {
        return delete(CompanionKeys.only(key));
    }

    /** Deletes a key with its flags and its lock. A lock delay that has begun continues. */
    public static List<TxnOp> deleteWithCompanions(ByteString key) {
        return List.of(delete(key), delete(CompanionKeys.meta(key)), unlockIfHeld(key));
    }

    /** Deletes the flags and the lock index of a key, unless the key exists. */
    public static TxnOp deleteFlagsIfAbsent(ByteString key) {
        return when(exists(CompanionKeys.only(key), false), List.of(delete(CompanionKeys.meta(key))));
    }

    /** Removes the lock of a key without a lock delay. If no session holds the key, its delay key stays. */
    static TxnOp unlockIfHeld(ByteString key) {
        ByteString holder = CompanionKeys.holder(key);
        return when(
                exists(CompanionKeys.only(holder), true), List.of(delete(holder), delete(CompanionKeys.delay(key))));
    }

    /** Attaches a delay key to another lease, unless the lock has changed hands since the key was read. */
    public static TxnOp moveDelay(KeyValue delay, long lease) {
        Put move = Put.newBuilder()
                .setKey(delay.getKey())
                .setKeepValue(true)
                .setLeaseId(lease)
                .build();
        return when(
                unchanged(delay.getKey(), delay),
                List.of(TxnOp.newBuilder().setPut(move).build()));
    }

    public static Compare noCompanions(ByteString key) {
        return exists(CompanionKeys.companionsOf(key), false);
    }

    public static Compare exists(KeySelector keys, boolean exists) {
        return equal(keys).setExists(exists).build();
    }

    /**
     * A compare that holds if the key has not changed since it was read.
     *
     * @param read the key as it was read; null if it did not exist
     */
    static Compare unchanged(ByteString key, @Nullable KeyValue read) {
        return equal(CompanionKeys.only(key))
                .setModRevision(read == null ? 0 : read.getModRevision())
                .build();
    }

    /** Puts a key without a lease, unless it already has this value and no lease. */
    public static TxnOp putIfDifferent(ByteString key, ByteString value) {
        return TxnOp.newBuilder()
                .setTxn(Txn.newBuilder()
                        .addCompares(equal(CompanionKeys.only(key)).setValue(value))
                        .addCompares(equal(CompanionKeys.only(key)).setLeaseId(0))
                        .addOtherwise(put(key, value, 0)))
                .build();
    }

    private static Compare.Builder equal(KeySelector keys) {
        return Compare.newBuilder().setKeys(keys).setOperator(Compare.Operator.OPERATOR_EQUAL);
    }

    private static TxnOp when(Compare condition, List<TxnOp> then) {
        return TxnOp.newBuilder()
                .setTxn(Txn.newBuilder().addCompares(condition).addAllThen(then))
                .build();
    }
}
