package dev.store.server.kernel.tracing;

import dev.store.raft.v1.TraceContext;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Starts and finishes the tracing span of each call, and exposes it to the handler as a call attribute. */
public final class TracingInterceptor implements ServerInterceptor {
    private static final Attributes.Key<TraceContext> SPAN = Attributes.Key.create("store-span");

    private final CallTracer tracer;

    public TracingInterceptor(CallTracer tracer) {
        this.tracer = tracer;
    }

    /** The span of a call; null if it is not traced. */
    public static @Nullable TraceContext span(Attributes call) {
        return call.get(SPAN);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CallTracer.ActiveSpan span = tracer.begin(call.getMethodDescriptor(), headers);
        if (span == null) {
            return next.startCall(call, headers);
        }
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                next.startCall(new TracedCall<>(call, span), headers)) {
            @Override
            public void onCancel() {
                span.finish(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private static final class TracedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final CallTracer.ActiveSpan span;
        private final Attributes attributes;

        TracedCall(ServerCall<Q, A> call, CallTracer.ActiveSpan span) {
            super(call);
            this.span = span;
            this.attributes =
                    call.getAttributes().toBuilder().set(SPAN, span.context()).build();
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            span.finish(status.getCode());
            super.close(status, trailers);
        }
    }
}
