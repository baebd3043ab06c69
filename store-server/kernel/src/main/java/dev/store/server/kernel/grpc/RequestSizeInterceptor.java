package dev.store.server.kernel.grpc;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Rejects requests over the size limit with a descriptive error. The transport has a slightly higher limit, but its
 * error has no details.
 */
final class RequestSizeInterceptor implements ServerInterceptor {
    private final long maxBytes;

    RequestSizeInterceptor(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                int bytes = message instanceof MessageLite protobuf ? protobuf.getSerializedSize() : 0;
                if (bytes > maxBytes) {
                    throw new StoreException(
                            ErrorCode.TOO_LARGE, "request: " + bytes + " bytes (expected: at most " + maxBytes + ")");
                }
                super.onMessage(message);
            }
        };
    }
}
