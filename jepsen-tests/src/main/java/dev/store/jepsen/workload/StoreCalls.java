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
final class StoreCalls {
    private final HistoryRecorder.Worker worker;

    StoreCalls(HistoryRecorder recorder) {
        this.worker = recorder.worker();
    }

    /**
     * Sends a request and records its invocation and completion.
     *
     * @param facts additional fields of the invocation
     * @param send sends the request
     * @param told converts the response to its form in the history
     * @return the response, or empty if the request failed or its outcome is unknown
     */
    <T> Optional<T> call(
            String f,
            @Nullable Object argument,
            Map<String, Object> facts,
            Supplier<CompletableFuture<T>> send,
            Function<T, Caller.Answer> told) {
        worker.invoke(f, argument, facts);
        try {
            T answer = send.get().join();
            Caller.Answer what = told.apply(answer);
            if (what.refusal() == null) {
                worker.ok(what.value(), what.facts());
            } else {
                worker.fail(what.refusal(), what.facts());
            }
            return Optional.of(answer);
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
    void note(String f, @Nullable Object what, Map<String, Object> facts) {
        worker.invoke(f, what, facts);
        worker.ok(what, Map.of());
    }
}
