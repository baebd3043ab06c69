package dev.store.raft.consensus.proposal;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ZnodeTxn;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Limits the memory of the writes that wait on this member, for the leader or for an election. */
public final class WriteMemory {

    /** The parsed form of one comparison or operation, apart from its key and value. */
    private static final int OPERATION_BYTES = 200;
    /** The budget for open calls covers a command up to this size, so large writes cannot shut out small ones here. */
    private static final int SMALL_BYTES = 4_096;

    private final long maxBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    public WriteMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Starts a write and charges it until it completes, or fails with {@code OVERLOADED}. A single write always fits. */
    public <T> CompletableFuture<T> admit(Command command, Supplier<CompletableFuture<T>> write) {
        long bytes = heapBytes(command);
        if (bytes <= SMALL_BYTES) {
            return write.get();
        }
        long before = heldBytes.getAndAdd(bytes);
        CompletableFuture<Boolean> admitted = before == 0 || before + bytes <= maxBytes
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.OVERLOADED,
                        "writes waiting: " + before + " bytes (expected: at most " + maxBytes
                                + "); nothing was proposed"));
        return admitted.thenCompose(done -> write.get()).whenComplete((result, failure) -> heldBytes.addAndGet(-bytes));
    }

    /** An estimate of the heap that a parsed command takes. */
    static long heapBytes(Command command) {
        long operations = command.hasTxn() ? operations(command.getTxn()) : 0;
        ImportBatch batch = command.getImportBatch().getBatch();
        operations += batch.getKeysCount() + 2L * batch.getZnodesCount() + batch.getLeasesCount();
        if (command.hasZnode()) {
            for (ZnodeTxn txn : command.getZnode().getWrites().getTxnsList()) {
                operations += txn.getOpsCount();
            }
        }
        return command.getSerializedSize() + operations * OPERATION_BYTES;
    }

    private static long operations(Txn txn) {
        return txn.getComparesCount() + operations(txn.getThenList()) + operations(txn.getOtherwiseList());
    }

    private static long operations(List<TxnOp> branch) {
        long count = branch.size();
        for (TxnOp op : branch) {
            count += op.hasTxn() ? operations(op.getTxn()) : 0;
        }
        return count;
    }
}
