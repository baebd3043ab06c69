package dev.store.server.core.memory;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of calls in flight over all connections, including watches, lock waits, subscriptions and all other
 * streams. Each call holds memory for as long as it is open.
 */
public final class OpenCalls implements ServerInterceptor {
    /** The measured memory of a stream with one watch, plus a margin. */
    static final int CALL_BYTES = 5_000;

    /** This many calls are always allowed, however much memory is in use. */
    private static final int MIN_CALLS = 1_000;

    private final long heapLimitBytes;
    private volatile long maxBytes;
    private final AtomicLong heldBytes = new AtomicLong();

    OpenCalls(long maxCalls) {
        this.heapLimitBytes = maxCalls * CALL_BYTES;
        this.maxBytes = heapLimitBytes;
    }

    /** Creates a limit that corresponds to a third of the heap. */
    public static OpenCalls ofHeap() {
        return new OpenCalls(Runtime.getRuntime().maxMemory() / 3 / CALL_BYTES);
    }

    /** Sets the memory that is currently available for calls. Open calls are not closed. */
    void setAvailableBytes(long bytes) {
        maxBytes = Math.min(heapLimitBytes, Math.max((long) MIN_CALLS * CALL_BYTES, bytes));
    }

    /** The memory usage and limit of open calls. */
    public MemoryUse memory() {
        return new MemoryUse("open calls and streams", heldBytes.get(), maxBytes);
    }

    /**
     * Reserves the memory of one subscription inside an open stream.
     *
     * @throws StoreException with {@code OVERLOADED} if there is no room for new subscriptions
     */
    public void reserveSubscription(int bytes) {
        if (heldBytes.addAndGet(bytes) > maxBytes) {
            heldBytes.addAndGet(-bytes);
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "calls and streams in flight: " + maxBytes / CALL_BYTES
                            + " (expected: fewer on this member, or a larger -Xmx)");
        }
    }

    /** Releases the memory of {@link #reserveSubscription}. Call it once for each reservation. */
    public void releaseSubscription(int bytes) {
        heldBytes.addAndGet(-bytes);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        reserveSubscription(CALL_BYTES);
        try {
            return new Counted<>(next.startCall(call, headers));
        } catch (RuntimeException | Error e) {
            heldBytes.addAndGet(-CALL_BYTES);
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
            heldBytes.addAndGet(-CALL_BYTES);
            super.onCancel();
        }

        @Override
        public void onComplete() {
            heldBytes.addAndGet(-CALL_BYTES);
            super.onComplete();
        }
    }
}
