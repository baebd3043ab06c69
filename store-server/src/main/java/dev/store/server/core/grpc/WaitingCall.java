package dev.store.server.core.grpc;

import com.google.common.math.IntMath;
import dev.store.api.error.GrpcErrors;
import dev.store.server.core.admission.BufferedCallListener;
import dev.store.server.core.admission.Pacer;
import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A call whose handler starts in a later turn of the event loop. The handler's demand is held back until its listener is in place, because gRPC
 * would deliver a message at once, and frees its bytes when the delivery returns.
 */
final class WaitingCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
    private static final int STARTED = -1;

    private final BufferedCallListener<Q> events = new BufferedCallListener<>();
    private final AtomicInteger demand = new AtomicInteger();
    private final Pacer pacer;
    private final Object source;

    /** Null once it has run. Used only on the event loop. */
    private @Nullable Runnable task;

    WaitingCall(ServerCall<Q, A> call, Pacer pacer, Object source) {
        super(call);
        this.pacer = pacer;
        this.source = source;
    }

    /** Queues the start of the handler, and returns the call's listener. */
    ServerCall.Listener<Q> enqueue(ServerCallHandler<Q, A> handler, Metadata headers) {
        task = Context.current().wrap(() -> start(handler, headers));
        pacer.enqueue(source, task);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(events) {
            @Override
            public void onCancel() {
                if (task != null) {
                    pacer.cancel(source, task);
                }
                super.onCancel();
            }
        };
    }

    private void start(ServerCallHandler<Q, A> handler, Metadata headers) {
        task = null;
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
