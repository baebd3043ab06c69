package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the calls that are under way over all connections: watches, waits for locks, subscriptions, streams of any kind. Each
 * takes some memory for as long as it is open, whatever it is for.
 */
public final class OpenCalls implements ServerInterceptor {
    /** What was measured of a stream with one watch, and some more. */
    static final int CALL_BYTES = 5_000;

    /** So many are served whatever else is in memory. */
    private static final int LEAST = 1_000;

    private final int most;
    private volatile int max;
    private final AtomicInteger underWay = new AtomicInteger();

    OpenCalls(int max) {
        this.most = max;
        this.max = max;
    }

    /** As many as take a third of the heap. */
    static OpenCalls ofHeap() {
        return new OpenCalls((int)
                Math.min(Integer.MAX_VALUE / CALL_BYTES, Runtime.getRuntime().maxMemory() / 3 / CALL_BYTES));
    }

    /** Says how much memory there is for calls now; those that are open stay. */
    void within(long bytes) {
        max = (int) Math.min(most, Math.max(Math.min(LEAST, most), bytes / CALL_BYTES));
    }

    /** The memory that open calls take, and may. */
    public MemoryUse memory() {
        return new MemoryUse("open calls and streams", (long) underWay.get() * CALL_BYTES, (long) max * CALL_BYTES);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (underWay.incrementAndGet() > max) {
            underWay.decrementAndGet();
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "calls and streams under way: " + max + " (expected: fewer on this member, or a larger -Xmx)");
        }
        try {
            return new Counted<>(next.startCall(call, headers));
        } catch (RuntimeException | Error e) {
            underWay.decrementAndGet();
            throw e;
        }
    }

    /** Is told of exactly one of both ends. */
    private final class Counted<Q> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        Counted(ServerCall.Listener<Q> listener) {
            super(listener);
        }

        @Override
        public void onCancel() {
            underWay.decrementAndGet();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            underWay.decrementAndGet();
            super.onComplete();
        }
    }
}
