package dev.store.jepsen.workload;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A logical process that sends requests through the Java client, with its failover and retries. Not thread-safe. */
final class OperationRecorder {
    private final HistoryRecorder.Worker worker;

    OperationRecorder(HistoryRecorder recorder) {
        this.worker = recorder.worker();
    }

    /**
     * Sends a request and records its invocation and completion.
     *
     * @param fields additional fields of the invocation
     * @param send sends the request
     * @param toCompletion converts the response to its form in the history
     * @return the response, or empty if the request failed or its outcome is unknown
     */
    <T> Optional<T> call(
            String f,
            @Nullable Object argument,
            Map<String, Object> fields,
            Supplier<CompletableFuture<T>> send,
            Function<T, RandomNodeClient.Completion> toCompletion) {
        worker.invoke(f, argument, fields);
        try {
            T response = send.get().join();
            RandomNodeClient.Completion what = toCompletion.apply(response);
            if (what.rejection() == null) {
                worker.ok(what.value(), what.fields());
            } else {
                worker.fail(what.rejection(), what.fields());
            }
            return Optional.of(response);
        } catch (CancellationException e) {
            worker.info("cancelled", Map.of());
            return Optional.empty();
        } catch (CompletionException | StoreException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            String what = error.code() + ": " + error.getMessage();
            if (error.code().outcome() == ErrorCode.Outcome.DEFINITE) {
                worker.fail(what, Map.of());
            } else {
                worker.info(what, Map.of());
            }
            return Optional.empty();
        }
    }

    /** Records an event that was not a request, such as a notification. */
    void note(String f, @Nullable Object what, Map<String, Object> fields) {
        worker.invoke(f, what, fields);
        worker.ok(what, Map.of());
    }
}
