package dev.store.server.kernel.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Failure;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends the result of a future as the response of a unary call. */
public final class UnaryResponses {
    private UnaryResponses() {}

    /** Starts the work and responds with its result or failure, including an exception thrown while starting it. */
    public static <T> void respond(StreamObserver<T> call, Supplier<CompletableFuture<T>> work) {
        ignoreCancellation(call);
        CompletableFuture<T> future;
        try {
            future = work.get();
        } catch (RuntimeException e) {
            call.onError(GrpcErrors.toGrpc(e));
            return;
        }
        var _ = future.whenComplete((response, failure) -> {
            if (failure == null) {
                call.onNext(response);
                call.onCompleted();
            } else {
                call.onError(GrpcErrors.toGrpc(failure));
            }
        });
    }

    /** Returns the result of a command, or throws the error that applying it produced. */
    public static CommandResult successful(CommandResult result) {
        if (result.hasFailure()) {
            throw toException(result.getFailure());
        }
        return result;
    }

    /** Converts a command's failure to an exception. An unknown code becomes {@code INTERNAL}. */
    public static StoreException toException(Failure failure) {
        return new StoreException(code(failure.getCode()), failure.getMessage(), failure.getDetailsMap(), null);
    }

    /** Without a cancel handler, responding to a cancelled call would throw. */
    private static void ignoreCancellation(StreamObserver<?> call) {
        if (call instanceof ServerCallStreamObserver<?> serverCall) {
            serverCall.setOnCancelHandler(() -> {});
        }
    }

    private static ErrorCode code(String name) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code.name().equals(name)) {
                return code;
            }
        }
        return ErrorCode.INTERNAL;
    }
}
