package dev.store.server.kernel.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts any exception from a handler to a gRPC status, logs internal errors with their stack traces, and records
 * call metrics.
 */
final class FailureInterceptor implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(FailureInterceptor.class);

    private final CallMetrics metrics;

    FailureInterceptor(CallMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        GuardedCall<Q, A> guarded = new GuardedCall<>(call, metrics.of(call.getMethodDescriptor()));
        try {
            return new GuardedListener<>(next.startCall(guarded, headers), guarded);
        } catch (RuntimeException e) {
            guarded.fail(e);
            return new ServerCall.Listener<>() {};
        }
    }

    /** A call that is closed at most once. The first close wins. */
    private static final class GuardedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final AtomicBoolean closed = new AtomicBoolean();
        private final CallMetrics.MethodMetrics metrics;
        private final long startedAt = System.nanoTime();
        /**
         * A call that completes and is cancelled at the same moment may be counted twice. That is cheaper than a lock
         * per call.
         */
        private volatile boolean counted;

        GuardedCall(ServerCall<Q, A> call, CallMetrics.MethodMetrics metrics) {
            super(call);
            this.metrics = metrics;
        }

        /** Counts a cancellation by the client. The handler may or may not close the call afterwards. */
        void canceled() {
            if (!closed.get()) {
                count(Status.Code.CANCELLED);
            }
        }

        private void count(Status.Code code) {
            if (!counted) {
                counted = true;
                metrics.completed(code, System.nanoTime() - startedAt);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!closed.compareAndSet(false, true)) {
                return;
            }
            count(status.getCode());
            // UNKNOWN without a cause is the regular response of a protocol that has no code for the error.
            boolean thrown = status.getCode() == Status.Code.UNKNOWN && status.getCause() != null;
            if (status.getCode() == Status.Code.INTERNAL || thrown) {
                LOG.error(
                        "call failed: method={} status={} message=\"{}\"",
                        getMethodDescriptor().getFullMethodName(),
                        status.getCode(),
                        status.getDescription(),
                        status.getCause());
            }
            super.close(status, trailers);
        }

        void fail(RuntimeException failure) {
            StatusRuntimeException status = GrpcErrors.toGrpc(
                    failure.getCause() instanceof InvalidProtocolBufferException malformed
                            ? new StoreException(
                                    ErrorCode.INVALID_ARGUMENT,
                                    "request: not a valid protobuf message for this method (" + malformed.getMessage()
                                            + ")")
                            : failure);
            Metadata trailers = status.getTrailers();
            close(status.getStatus(), trailers == null ? new Metadata() : trailers);
        }
    }

    private static final class GuardedListener<Q, A>
            extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final GuardedCall<Q, A> call;

        GuardedListener(ServerCall.Listener<Q> listener, GuardedCall<Q, A> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            guard(() -> super.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            guard(super::onHalfClose);
        }

        @Override
        public void onReady() {
            guard(super::onReady);
        }

        @Override
        public void onCancel() {
            call.canceled();
            guard(super::onCancel);
        }

        @Override
        public void onComplete() {
            guard(super::onComplete);
        }

        private void guard(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException e) {
                call.fail(e);
            }
        }
    }
}
