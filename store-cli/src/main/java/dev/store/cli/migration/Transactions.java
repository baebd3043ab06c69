package dev.store.cli.migration;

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
import dev.store.cli.command.OperationIds;
import org.jspecify.annotations.Nullable;

/** Sends idempotent transactions to Store, one at a time and under one client id. */
final class Transactions {
    private final BlockingClient client;
    private final OperationId.Builder operation = OperationIds.next().toBuilder();

    Transactions(BlockingClient client) {
        this.client = client;
    }

    GetResponse get(String namespace, ByteString key) {
        return client.unary(
                KVGrpc.getGetMethod(),
                GetRequest.newBuilder().setNamespace(namespace).setKey(key).build());
    }

    /** Returns the revision of the write, or 0 if a compare failed. */
    long commit(String namespace, Txn.Builder txn) {
        TxnRequest request = TxnRequest.newBuilder()
                .setNamespace(namespace)
                .setOperation(nextOperation())
                .setTxn(txn)
                .build();

        TxnResponse response = client.unary(KVGrpc.getTxnMethod(), request);
        return response.getResult().getSucceeded() ? response.getHeader().getRevision() : 0;
    }

    OperationId nextOperation() {
        OperationId id = operation.build();
        operation.setSequence(id.getSequence() + 1).setAcknowledgedBelow(id.getSequence() + 1);
        return id;
    }

    /** Requires that a key was last written at this revision, or that it does not exist if the revision is 0. */
    static Compare.Builder unchanged(ByteString key, long revision) {
        Compare.Builder compare =
                Compare.newBuilder().setKeys(KeySelector.newBuilder().setKey(key));
        return revision == 0 ? compare.setExists(false) : compare.setModRevision(revision);
    }

    /** A put, or a deletion if the value is null. */
    static TxnOp.Builder write(ByteString key, @Nullable ByteString value) {
        return value == null
                ? TxnOp.newBuilder()
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(key)))
                : TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key).setValue(value));
    }
}
