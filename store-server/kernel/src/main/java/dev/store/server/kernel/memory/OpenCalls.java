package dev.store.server.kernel.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.WorkClass;
import java.util.EnumMap;
import java.util.Map;

/**
 * Limits the memory of the calls in flight over all connections, including watches, lock waits, subscriptions and all other
 * streams. Any class of work may fill the budget. Each class above subscriptions also has a reserve that no other class can take.
 */
public final class OpenCalls {
    /** The measured memory of a stream with one watch, plus a margin. */
    static final int CALL_BYTES = 5_000;

    /** A heartbeat stream and a client's subscription stream together measure this much more than {@link #CALL_BYTES}. */
    static final int HEARTBEAT_BYTES = 2_500;

    /** This many calls are always allowed, however much memory is in use. */
    private static final int MIN_CALLS = 1_000;

    private final long heapLimitBytes;

    @GuardedBy("this")
    private long maxBytes;

    @GuardedBy("this")
    private long heldBytes;

    @GuardedBy("this")
    private final Map<WorkClass, Integer> inFlight = new EnumMap<>(WorkClass.class);

    OpenCalls(long maxCalls) {
        this.heapLimitBytes = maxCalls * CALL_BYTES;
        this.maxBytes = heapLimitBytes;
    }

    /** Creates a limit that corresponds to a third of the heap. */
    public static OpenCalls ofHeap() {
        return new OpenCalls(Runtime.getRuntime().maxMemory() / 3 / CALL_BYTES);
    }

    /** Sets the memory that is currently available for calls. Open calls are not closed. */
    synchronized void setAvailableBytes(long bytes) {
        maxBytes = Math.min(heapLimitBytes, Math.max((long) MIN_CALLS * CALL_BYTES, bytes));
    }

    /** The memory usage and limit of open calls. The reserves can take the usage over the limit. */
    public synchronized MemoryUse memory() {
        return new MemoryUse("open calls and streams", heldBytes, maxBytes);
    }

    /**
     * Reserves the memory of one subscription inside an open stream.
     *
     * @throws StoreException with {@code OVERLOADED} if there is no room for new subscriptions
     */
    public synchronized void reserveSubscription(int bytes) {
        if (heldBytes + bytes > maxBytes) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "calls and streams in flight: " + maxBytes / CALL_BYTES
                            + ", or subscriptions that need as much memory (expected: fewer on this member, or a larger -Xmx)");
        }
        heldBytes += bytes;
    }

    /** Releases the memory of {@link #reserveSubscription}. Call it once for each reservation. */
    public synchronized void releaseSubscription(int bytes) {
        heldBytes -= bytes;
    }

    /**
     * Counts a call until {@link #end}.
     *
     * @param reserved whether the call is entitled to the reserve of its class
     * @throws StoreException with {@code OVERLOADED} if there is no room
     */
    public synchronized void begin(WorkClass work, boolean reserved) {
        int entitled = inFlight.getOrDefault(work, 0);
        if (reserved && (long) entitled * bytes(work) < reserveBytes(work)) {
            heldBytes += bytes(work);
        } else {
            reserveSubscription(bytes(work));
        }
        if (reserved) {
            inFlight.put(work, entitled + 1);
        }
    }

    /** Ends a call, with the arguments of its {@link #begin}. */
    public synchronized void end(WorkClass work, boolean reserved) {
        heldBytes -= bytes(work);
        if (reserved) {
            inFlight.merge(work, -1, Integer::sum);
        }
    }

    private static int bytes(WorkClass work) {
        return work == WorkClass.HEARTBEAT ? HEARTBEAT_BYTES : CALL_BYTES;
    }

    private long reserveBytes(WorkClass work) {
        return switch (work) {
            case MEMBER -> Long.MAX_VALUE;
            // One stream for each connection that the heap allows.
            case HEARTBEAT -> heapLimitBytes / 4;
            case ADMINISTRATION, REGISTRATION, CHANGE -> heapLimitBytes / 32;
            case SUBSCRIPTION -> 0;
        };
    }
}
