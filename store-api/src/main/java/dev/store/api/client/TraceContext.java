package dev.store.api.client;

import io.grpc.Metadata;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts the application's W3C trace context to gRPC headers. */
final class TraceContext {
    private static final int MOST_CHARACTERS = 512;

    private final Supplier<Map<String, String>> headers;

    TraceContext(Supplier<Map<String, String>> headers) {
        this.headers = headers;
    }

    /** The headers for a call on this thread; null if it is not traced. Tracing never makes a call fail. */
    @Nullable
    Metadata now() {
        try {
            Map<String, String> given = headers.get();
            String parent = given.get("traceparent");
            if (!isValid(parent)) {
                return null;
            }
            Metadata sent = new Metadata();
            sent.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), parent);
            String state = given.get("tracestate");
            if (isValid(state)) {
                sent.put(Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER), state);
            }
            return sent;
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static boolean isValid(@Nullable String value) {
        return value != null
                && !value.isEmpty()
                && value.length() <= MOST_CHARACTERS
                && value.chars().allMatch(c -> c >= ' ' && c < 0x7f);
    }
}
