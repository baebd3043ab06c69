package dev.store.server.kernel.tracing;

import dev.store.raft.v1.TraceContext;
import io.grpc.Metadata;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes <a href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a> headers. A malformed header is
 * ignored.
 */
final class TraceHeaders {
    static final String PARENT = "traceparent";
    static final String STATE = "tracestate";

    private static final Metadata.Key<String> PARENT_KEY = Metadata.Key.of(PARENT, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> STATE_KEY = Metadata.Key.of(STATE, Metadata.ASCII_STRING_MARSHALLER);

    private static final TextMapGetter<Lookup> VALUES = (headers, name) -> headers == null ? null : headers.get(name);

    private TraceHeaders() {}

    /** Returns the value of a header; null if it is absent. */
    @FunctionalInterface
    interface Lookup {
        @Nullable
        String get(String name);
    }

    static Context of(Metadata headers) {
        return headers.containsKey(PARENT_KEY)
                ? of(name -> headers.get(name.equals(PARENT) ? PARENT_KEY : STATE_KEY))
                : Context.root();
    }

    static Context of(TraceContext sent) {
        return of(name -> name.equals(PARENT) ? sent.getParent() : sent.getState());
    }

    /** Extracts the parent context from headers; the root context if there is none. */
    static Context of(Lookup headers) {
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, VALUES);
    }

    /** The trace context that makes a span the parent of further work. */
    static TraceContext contextOf(Span span) {
        TraceContext.Builder named = TraceContext.newBuilder();
        W3CTraceContextPropagator.getInstance().inject(Context.root().with(span), named, (carrier, name, value) -> {
            if (carrier != null && name.equals(PARENT)) {
                carrier.setParent(value);
            } else if (carrier != null) {
                carrier.setState(value);
            }
        });
        return named.build();
    }
}
