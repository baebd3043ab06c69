package dev.store.cli.snapshots;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Methods;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import org.jspecify.annotations.Nullable;

/** Writes keys in transactions that fail if one of their keys has changed since it was read. */
final class GuardedWrites {

    private final BlockingClient client;
    private final String namespace;
    private final Txn.Builder batch = Txn.newBuilder();

    /** One client id for all transactions, because the cluster keeps a session for each. */
    private final OperationId.Builder operation = OperationIds.next().toBuilder();

    private int batchBytes;
    private long written;

    GuardedWrites(BlockingClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    /**
     * Adds a write to the current transaction.
     *
     * @param modRevision of the key when it was read; 0 if it did not exist
     * @param value null to delete the key
     */
    void add(ByteString key, long modRevision, @Nullable ByteString value) {
        int bytes = 2 * key.size() + (value == null ? 0 : value.size());
        if (batch.getThenCount() == Limits.TXN_OPERATIONS / 2 || batchBytes + bytes > Limits.VALUE_BYTES) {
            flush();
        }
        KeySelector only = KeySelector.newBuilder().setKey(key).build();
        batch.addCompares(Compare.newBuilder().setKeys(only).setModRevision(modRevision))
                .addThen(
                        value == null
                                ? TxnOp.newBuilder()
                                        .setDelete(Delete.newBuilder().setKeys(only))
                                : TxnOp.newBuilder()
                                        .setPut(Put.newBuilder().setKey(key).setValue(value)));
        batchBytes += bytes;
    }

    void flush() {
        if (batch.getThenCount() == 0) {
            return;
        }
        TxnRequest request = TxnRequest.newBuilder()
                .setNamespace(namespace)
                .setOperation(operation)
                .setTxn(batch)
                .build();
        String progress =
                "Keys restored so far: " + written + ". Run the command again to compare and restore the rest.";
        try {
            if (!client.unary(Methods.txn(), request).getResult().getSucceeded()) {
                throw new LocalFailure(
                        ErrorCode.VERSION_CONFLICT.name(),
                        "a key from " + key(0) + " to " + key(batch.getComparesCount() - 1)
                                + " has changed since the comparison",
                        progress,
                        ExitCode.CONFLICT);
            }
        } catch (StoreException e) {
            throw new LocalFailure(e.code().name(), String.valueOf(e.getMessage()), progress, ExitCode.of(e.code()));
        }
        written += batch.getThenCount();
        operation.setSequence(operation.getSequence() + 1).setAcknowledgedBelow(operation.getSequence());
        batch.clear();
        batchBytes = 0;
    }

    long written() {
        return written;
    }

    private String key(int index) {
        return PrintableText.of(batch.getCompares(index).getKeys().getKey());
    }
}
