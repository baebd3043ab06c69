package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.raft.Caller;
import dev.store.server.kernel.records.Records;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Checks explain requests against the size limits, and bounds their work. */
final class ExplainRequests {
    private static final int TEXT_CHARACTERS = 8 * 1024;

    private ExplainRequests() {}

    static void check(TrafficExplainRequest request) {
        String path = request.getPath();
        if (!path.isEmpty() && !path.startsWith("/")) {
            throw invalid("path", path, "a path that starts with /, such as /pay?id=7 or /shop.Payments/Pay");
        }
        text("path", path);
        text("host", request.getHost());
        text("method", request.getMethod());
        text("zone", request.getZone());
        text("from", request.getFrom());
        request.getHeadersMap().forEach((name, value) -> {
            text("headers", name);
            text("headers." + name, value);
        });
        if (request.getPolicy().length() > Limits.CONFIG_CONTENT_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "policy: " + request.getPolicy().length() + " characters (expected: at most "
                            + Limits.CONFIG_CONTENT_BYTES + ")");
        }
    }

    /** Computes an explanation on the pool for searches, from views that are up to date. */
    static <T> CompletableFuture<T> compute(Records records, Caller caller, LongFunction<T> explainAt) {
        return compute(records, ReadOptions.getDefaultInstance(), caller, explainAt);
    }

    static <T> CompletableFuture<T> compute(
            Records records, ReadOptions read, Caller caller, LongFunction<T> explainAt) {
        return records.fresh(read)
                .thenCompose(revision -> records.reads()
                        .pool()
                        .searches()
                        .submit(
                                caller,
                                () -> WorkBudget.limit(
                                        "explaining the request", WorkBudget.STEPS, () -> explainAt.apply(revision))));
    }

    private static void text(String field, String text) {
        if (text.length() > TEXT_CHARACTERS) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    field + ": " + text.length() + " characters (expected: at most " + TEXT_CHARACTERS + ")");
        }
    }

    static StoreException invalid(String field, String value, String expected) {
        return new StoreException(
                ErrorCode.INVALID_ARGUMENT,
                field + ": " + PrintableText.of(value) + " (expected: " + expected + ")",
                Map.of("field", field),
                null);
    }
}
