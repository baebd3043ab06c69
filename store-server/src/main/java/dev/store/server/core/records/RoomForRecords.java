package dev.store.server.core.records;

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
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Refuses commands that add records to a view whose {@linkplain ViewMemory share of memory} is used up. Every member holds all
 * records, so what one lets in past that would end all of them, and again at each start. Commands that replace, renew or
 * remove records go on.
 */
final class RoomForRecords {
    private final List<RecordView> views;
    private volatile BooleanSupplier full = () -> false;

    RoomForRecords(List<RecordView> views) {
        this.views = views;
    }

    void within(BooleanSupplier memoryIsFull) {
        full = memoryIsFull;
    }

    /** Why a command must not be proposed, if it must not. */
    Optional<StoreException> refusal(Command command) {
        boolean allFull = full.getAsBoolean();
        String namespace = Scope.records(command.getNamespace()).namespace();
        for (RecordView view : views) {
            ViewMemory memory = view.memory();
            if ((allFull || memory.isFull()) && adds(view, namespace, command.getTxn())) {
                String held = memory.isFull()
                        ? memory.heldBytes() + " bytes (expected: less than " + memory.maxBytes()
                        : memory.heldBytes() + " bytes, and no room with all else (see store status; expected: room";
                return Optional.of(new StoreException(
                        ErrorCode.OVERLOADED,
                        "memory for " + memory.of() + ": " + held + "; remove some, or raise -Xmx on all members)"));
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
