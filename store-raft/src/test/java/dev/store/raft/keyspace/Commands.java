package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.Compact;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.RevokeLease;

/** Factory methods for commands and their parts in tests. */
public final class Commands {
    private Commands() {}

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static ByteString scoped(String key) {
        return ScopedKey.of("", bytes(key));
    }

    public static Command put(String key, String value) {
        return command(Put.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
    }

    public static Command put(String key, String value, long lease) {
        return command(
                Put.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLeaseId(lease));
    }

    public static Command command(Put.Builder put) {
        return Command.newBuilder().setPut(put).build();
    }

    public static Command delete(KeySelector keys) {
        return Command.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(keys).setReturnPrevious(true))
                .build();
    }

    public static Command txn(Txn.Builder txn) {
        return Command.newBuilder().setTxn(txn).build();
    }

    public static Command compact(long revision) {
        return Command.newBuilder()
                .setCompact(Compact.newBuilder().setRevision(revision))
                .build();
    }

    public static Command grant(long id, long ttlMs) {
        return Command.newBuilder()
                .setGrantLease(GrantLease.newBuilder().setLeaseId(id).setTtlMs(ttlMs))
                .build();
    }

    public static Command revoke(long id) {
        return Command.newBuilder()
                .setRevokeLease(RevokeLease.newBuilder().setLeaseId(id))
                .build();
    }

    public static Command as(long client, long sequence, Command command) {
        return command.toBuilder()
                .setOperation(OperationId.newBuilder().setClientId(client).setSequence(sequence))
                .build();
    }

    public static KeySelector key(String key) {
        return KeySelector.newBuilder().setKey(bytes(key)).build();
    }

    public static KeySelector prefix(String prefix) {
        return KeySelector.newBuilder().setPrefix(bytes(prefix)).build();
    }

    public static KeySelector span(String start, String end) {
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(bytes(start)).setEnd(bytes(end)))
                .build();
    }

    public static Range.Builder range(KeySelector keys) {
        return Range.newBuilder().setKeys(keys);
    }

    public static TxnOp putOp(String key, String value) {
        return TxnOp.newBuilder()
                .setPut(Put.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
                .build();
    }

    public static TxnOp deleteOp(KeySelector keys) {
        return TxnOp.newBuilder().setDelete(Delete.newBuilder().setKeys(keys)).build();
    }

    public static TxnOp rangeOp(KeySelector keys) {
        return TxnOp.newBuilder().setRange(range(keys)).build();
    }

    public static Compare.Builder compare(KeySelector keys) {
        return Compare.newBuilder().setKeys(keys);
    }
}
