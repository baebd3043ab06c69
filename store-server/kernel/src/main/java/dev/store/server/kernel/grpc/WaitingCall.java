package dev.store.server.kernel.grpc;

import com.google.common.math.IntMath;
import dev.store.api.error.GrpcErrors;
import dev.store.server.kernel.admission.AdmissionQueue;
import dev.store.server.kernel.admission.BufferedCallListener;
import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import io.netty.channel.Channel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A call whose handler starts in a later turn of the event loop. The handler's demand is held back until its listener is in place, because gRPC
 * would deliver a message at once, and frees its bytes when the delivery returns.
 */
final class WaitingCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
    private static final int STARTED = -1;

    private final BufferedCallListener<Q> events = new BufferedCallListener<>();
    private final AtomicInteger demand = new AtomicInteger();

    /** Used only on the event loop. Until the handler starts, it keeps the headers in memory. */
    private Runnable leaveQueue = () -> {};

    WaitingCall(ServerCall<Q, A> call) {
        super(call);
    }

    /** Queues the start of the handler, and returns the call's listener. */
    ServerCall.Listener<Q> enqueue(
            AdmissionQueue queue, Channel connection, ServerCallHandler<Q, A> handler, Metadata headers) {
        Runnable start = Context.current().wrap(() -> start(handler, headers));
        leaveQueue =
                queue.add(connection.eventLoop(), AdmissionQueue.Kind.SUBSCRIPTION, connection, () -> false, start);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(events) {
            @Override
            public void onCancel() {
                leaveQueue.run();
                super.onCancel();
            }
        };
    }

    private void start(ServerCallHandler<Q, A> handler, Metadata headers) {
        leaveQueue = () -> {};
        try {
            events.serve(handler.startCall(this, headers));
            int messages = demand.getAndSet(STARTED);
            if (messages > 0) {
                super.request(messages);
            }
        } catch (RuntimeException e) {
            StatusRuntimeException error = GrpcErrors.toGrpc(e);
            close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        }
    }

    @Override
    public void request(int messages) {
        if (demand.updateAndGet(held -> held == STARTED ? STARTED : IntMath.saturatedAdd(held, messages)) == STARTED) {
            super.request(messages);
        }
    }
}
