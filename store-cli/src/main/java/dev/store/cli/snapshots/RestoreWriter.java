package dev.store.cli.snapshots;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Transactions;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/** Sends the writes of one plan. A failure says how to continue. */
final class RestoreWriter {

    private final BlockingClient client;
    private final String subject;
    private final Transactions transactions;
    private long written;

    /** @param subject the restored data, as the start of a sentence */
    RestoreWriter(BlockingClient client, String subject) {
        this.client = client;
        this.transactions = new Transactions(client);
        this.subject = subject;
    }

    <Q extends MessageLite, R extends MessageLite> R send(
            MethodDescriptor<Q, R> method, Function<OperationId, Q> request) {
        try {
            return client.unary(method, request.apply(transactions.nextOperation()));
        } catch (StoreException e) {
            throw failure(e.code(), String.valueOf(e.getMessage()));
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
