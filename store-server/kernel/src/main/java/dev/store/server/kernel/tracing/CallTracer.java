package dev.store.server.kernel.tracing;

import dev.store.raft.v1.TraceContext;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Creates tracing spans for gRPC calls. */
public interface CallTracer {
    /**
     * Starts the span of a call.
     *
     * @param headers the request headers, which may name a parent span
     * @return the span, or null if the call is not traced
     */
    @Nullable
    ActiveSpan begin(MethodDescriptor<?, ?> method, Metadata headers);

    /** The span of one call. */
    interface ActiveSpan {
        /** The parent context for the work that is done for the call. */
        TraceContext context();

        /** Finishes the span. Only the first invocation has an effect. */
        void finish(Status.Code code);
    }
}
