package dev.store.server.core.memory;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of calls in flight over all connections, including watches, lock waits, subscriptions and all other
 * streams. Each call holds memory for as long as it is open.
 */
public final class OpenCalls implements ServerInterceptor {
    /** The measured memory of a stream with one watch, plus a margin. */
    static final int CALL_BYTES = 5_000;

    /** This many calls are always allowed, however much memory is in use. */
    private static final int MIN_CALLS = 1_000;

    private final int heapLimit;
    private volatile int max;
    private final AtomicInteger inFlight = new AtomicInteger();

    OpenCalls(int max) {
        this.heapLimit = max;
        this.max = max;
    }

    /** Creates a limit that corresponds to a third of the heap. */
    public static OpenCalls ofHeap() {
        return new OpenCalls((int)
                Math.min(Integer.MAX_VALUE / CALL_BYTES, Runtime.getRuntime().maxMemory() / 3 / CALL_BYTES));
    }

    /** Sets the memory that is currently available for calls. Open calls are not closed. */
    void setAvailableBytes(long bytes) {
        max = (int) Math.min(heapLimit, Math.max(Math.min(MIN_CALLS, heapLimit), bytes / CALL_BYTES));
    }

    /** The memory usage and limit of open calls. */
    public MemoryUse memory() {
        return new MemoryUse("open calls and streams", (long) inFlight.get() * CALL_BYTES, (long) max * CALL_BYTES);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (inFlight.incrementAndGet() > max) {
            inFlight.decrementAndGet();
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "calls and streams in flight: " + max + " (expected: fewer on this member, or a larger -Xmx)");
        }
        try {
            return new Counted<>(next.startCall(call, headers));
        } catch (RuntimeException | Error e) {
            inFlight.decrementAndGet();
            throw e;
        }
    }

    /** Decrements the count. gRPC invokes exactly one of the two callbacks. */
    private final class Counted<Q> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        Counted(ServerCall.Listener<Q> listener) {
            super(listener);
        }

        @Override
        public void onCancel() {
            inFlight.decrementAndGet();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            inFlight.decrementAndGet();
            super.onComplete();
        }
    }
}
