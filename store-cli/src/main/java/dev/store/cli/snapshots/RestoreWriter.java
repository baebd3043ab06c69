package dev.store.cli.snapshots;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/** Sends the writes of one plan under one client id, because the cluster keeps a session for each. A failure says how to continue. */
final class RestoreWriter {

    private final BlockingClient client;
    private final String subject;
    private final OperationId.Builder operation = OperationIds.next().toBuilder();
    private long written;

    /** @param subject the restored data, as the start of a sentence */
    RestoreWriter(BlockingClient client, String subject) {
        this.client = client;
        this.subject = subject;
    }

    <Q extends MessageLite, R extends MessageLite> R send(
            MethodDescriptor<Q, R> method, Function<OperationId, Q> request) {
        try {
            return client.unary(method, request.apply(operation.build()));
        } catch (StoreException e) {
            throw failure(e.code(), String.valueOf(e.getMessage()));
        } finally {
            operation.setSequence(operation.getSequence() + 1).setAcknowledgedBelow(operation.getSequence());
        }
    }

    void count(long items) {
        written += items;
    }

    long written() {
        return written;
    }

    LocalFailure conflict(String item) {
        return failure(ErrorCode.VERSION_CONFLICT, item + " has changed since the comparison");
    }

    private LocalFailure failure(ErrorCode code, String message) {
        return new LocalFailure(
                code.name(),
                message,
                subject + " restored so far: " + written + ". Run the command again to compare and restore the rest.",
                ExitCode.of(code));
    }
}
