package dev.store.server.keys.kv;

import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Txn;
import dev.store.raft.Caller;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.v1.CommandOrBuilder;
import dev.store.raft.v1.CommandResult;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses a deletion that begins at the empty key, unless it says that it means all keys. An unset variable would otherwise empty
 * the namespace. Consul's API has no such field, and keeps Consul's behavior.
 */
record WholeDeletions(Audit audit) {
    /** Records an administrative action. */
    interface Audit {
        void record(Caller caller, String method, Message request, long revision);
    }

    /** Makes a write if its deletions are allowed, and audits it if one begins at the empty key. */
    CompletableFuture<CommandResult> guard(
            Caller caller,
            MethodDescriptor<?, ?> method,
            Message request,
            CommandOrBuilder command,
            Supplier<CompletableFuture<CommandResult>> write) {
        List<Delete> whole = (command.hasDelete() ? Stream.of(command.getDelete()) : deletions(command.getTxn()))
                .filter(deletion -> beginsAtEmptyKey(deletion.getKeys()))
                .toList();
        if (whole.isEmpty() || caller.via().equals(ConsulKeys.INTERFACE)) {
            return write.get();
        }
        if (!whole.stream().allMatch(Delete::getAll)) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the prefix or start of a deletion is empty, so it would delete every key of the namespace up to its end;"
                            + " to do that, set the field all, as `store del --all` does");
        }
        return write.get().thenApply(result -> {
            audit.record(caller, method.getFullMethodName(), request, result.getRevision());
            return result;
        });
    }

    private static Stream<Delete> deletions(Txn txn) {
        return Stream.concat(txn.getThenList().stream(), txn.getOtherwiseList().stream())
                .filter(operation -> operation.hasDelete() || operation.hasTxn())
                .flatMap(operation ->
                        operation.hasTxn() ? deletions(operation.getTxn()) : Stream.of(operation.getDelete()));
    }

    private static boolean beginsAtEmptyKey(KeySelector keys) {
        return keys.hasPrefix()
                ? keys.getPrefix().isEmpty()
                : keys.hasSpan() && keys.getSpan().getStart().isEmpty();
    }
}
