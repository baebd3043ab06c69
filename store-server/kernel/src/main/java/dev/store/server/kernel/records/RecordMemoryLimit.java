package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Rejects commands that add records to an in-memory view whose {@linkplain ViewMemory memory budget} is full. Every
 * member holds all records in memory, so exceeding the budget would crash all members, and again at each restart.
 * Commands that replace, renew or delete records are still accepted.
 */
final class RecordMemoryLimit {
    private final List<RecordView> views;
    private volatile BooleanSupplier full = () -> false;

    RecordMemoryLimit(List<RecordView> views) {
        this.views = views;
    }

    void setOverallBudget(BooleanSupplier memoryIsFull) {
        full = memoryIsFull;
    }

    /** The error for a command that must not be proposed; otherwise empty. */
    Optional<StoreException> rejection(Command command) {
        boolean allFull = full.getAsBoolean();
        String namespace = Scope.records(command.getNamespace()).namespace();
        for (RecordView view : views) {
            ViewMemory memory = view.memory();
            if ((allFull || memory.isFull())
                    && (adds(view, namespace, command.getTxn()) || view.needsMemory(command))) {
                String held = memory.isFull()
                        ? memory.heldBytes() + " bytes (expected: less than " + memory.maxBytes()
                        : memory.heldBytes()
                                + " bytes, and the overall memory budget is full (see store status; expected: free memory";
                return Optional.of(new StoreException(
                        ErrorCode.OVERLOADED,
                        "memory for " + memory.of() + ": " + held + "; delete some, or raise -Xmx on all members)",
                        Map.of(RecordFeed.FULL_VIEW, memory.of()),
                        null));
            }
        }
        return Optional.empty();
    }

    private static boolean adds(RecordView view, String namespace, Txn txn) {
        for (TxnOp op : txn.getThenList()) {
            if (op.hasPut() ? adds(view, namespace, op.getPut()) : op.hasTxn() && adds(view, namespace, op.getTxn())) {
                return true;
            }
        }
        return false;
    }

    private static boolean adds(RecordView view, String namespace, Put put) {
        ByteString key = put.getKey();
        Optional<RecordKind> kind = key.isEmpty() ? Optional.empty() : RecordKind.of(key.byteAt(0));
        return kind.isPresent()
                && view.kinds().contains(kind.get())
                && !put.getKeepValue()
                && view.needsMemory(namespace, kind.get(), put);
    }
}
