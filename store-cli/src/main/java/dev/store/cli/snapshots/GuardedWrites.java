package dev.store.cli.snapshots;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Transactions;
import org.jspecify.annotations.Nullable;

/** Writes keys in transactions that fail if one of their keys has changed since it was read. */
final class GuardedWrites {

    private final RestoreWriter writer;
    private final String namespace;
    private final Txn.Builder batch = Txn.newBuilder();

    private int batchBytes;

    GuardedWrites(BlockingClient client, String namespace) {
        this.writer = new RestoreWriter(client, "Keys");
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
        batch.addCompares(Transactions.unchanged(key, modRevision)).addThen(Transactions.write(key, value));
        batchBytes += bytes;
    }

    void flush() {
        if (batch.getThenCount() == 0) {
            return;
        }
        TxnRequest.Builder request =
                TxnRequest.newBuilder().setNamespace(namespace).setTxn(batch);
        if (!writer.send(KVGrpc.getTxnMethod(), id -> request.setOperation(id).build())
                .getResult()
                .getSucceeded()) {
            throw writer.conflict("a key from " + key(0) + " to " + key(batch.getComparesCount() - 1));
        }
        writer.count(batch.getThenCount());
        batch.clear();
        batchBytes = 0;
    }

    long written() {
        return writer.written();
    }

    private String key(int index) {
        return PrintableText.of(batch.getCompares(index).getKeys().getKey());
    }
}
