package dev.store.cli.command;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.cli.call.BlockingClient;
import org.jspecify.annotations.Nullable;

/** Reads and writes many keys for a migration or a restore. The writes are idempotent, and share one client id, because the cluster keeps a session for each. */
public final class Transactions {
    private final BlockingClient client;
    private final OperationId.Builder operation = OperationIds.next().toBuilder();

    public Transactions(BlockingClient client) {
        this.client = client;
    }

    public GetResponse get(String namespace, ByteString key) {
        return client.unary(
                KVGrpc.getGetMethod(),
                GetRequest.newBuilder().setNamespace(namespace).setKey(key).build());
    }

    /** Returns the revision of the write, or 0 if a compare failed. */
    public long commit(String namespace, Txn.Builder txn) {
        TxnRequest request = TxnRequest.newBuilder()
                .setNamespace(namespace)
                .setOperation(nextOperation())
                .setTxn(txn)
                .build();

        TxnResponse response = client.unary(KVGrpc.getTxnMethod(), request);
        return response.getResult().getSucceeded() ? response.getHeader().getRevision() : 0;
    }

    public OperationId nextOperation() {
        OperationId id = operation.build();
        operation.setSequence(id.getSequence() + 1).setAcknowledgedBelow(id.getSequence() + 1);
        return id;
    }

    /** Requires that a key was last written at this revision, or that it does not exist if the revision is 0. */
    public static Compare.Builder unchanged(ByteString key, long revision) {
        Compare.Builder compare =
                Compare.newBuilder().setKeys(KeySelector.newBuilder().setKey(key));
        return revision == 0 ? compare.setExists(false) : compare.setModRevision(revision);
    }

    /** A put, or a deletion if the value is null. */
    public static TxnOp.Builder write(ByteString key, @Nullable ByteString value) {
        return value == null
                ? TxnOp.newBuilder()
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(key)))
                : TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key).setValue(value));
    }
}
