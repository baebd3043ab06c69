package dev.store.server.kernel.memory;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.Context;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The memory budget for large responses, in bytes, shared by all calls. A response counts from the moment it is written
 * until the client has read it. While the budget is used up, further responses wait in FIFO order, and their data is
 * not even read from storage.
 *
 * <p>One response may exceed the budget, so that the largest possible response can be sent however small the budget is.
 */
public final class ResponseMemory {
    /** Smaller responses are not counted, because the accounting would cost more than they do. */
    public static final int COUNTED_BYTES = 64 << 10;

    /** A client that takes longer to read a response, while other calls wait for the memory, is disconnected. */
    static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    /** An idle member, and its buffers of a fixed size. */
    public static final long MEMBER_BYTES = 48 << 20;

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);
    /** All nodes in a process share one budget. */
    private static final ResponseMemory OF_PROCESS = new ResponseMemory(
            Math.min(Runtime.getRuntime().maxMemory() / 8, PlatformDependent.estimateMaxDirectMemory() / 4),
            System::nanoTime);

    private final long maxBytes;
    private final LongSupplier nanoClock;
    private final Set<Reservation> held = new LinkedHashSet<>();
    private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private volatile long heldBytes;
    private volatile long parkedBytes;
    private boolean serving;

    /** The size of the large ranges that are being read. */
    private long readingBytes;

    private volatile long clientDataBytes;

    /** A reservation for a response that is being written, with an action that closes its connection. */
    public static final class Reservation {
        private final int bytes;
        private final long since;
        private final Runnable disconnect;

        private Reservation(int bytes, long since, Runnable disconnect) {
            this.bytes = bytes;
            this.since = since;
            this.disconnect = disconnect;
        }
    }

    public ResponseMemory(long maxBytes, LongSupplier nanoClock) {
        this.maxBytes = maxBytes;
        this.nanoClock = nanoClock;
    }

    /** The budget of this process: the smaller of an eighth of the heap and a quarter of direct memory. */
    public static ResponseMemory ofProcess() {
        return OF_PROCESS;
    }

    /** The size of the budget. */
    public long maxBytes() {
        return maxBytes;
    }

    /** The size of the responses that have been written but not yet read by clients. */
    public long heldBytes() {
        return heldBytes;
    }

    void setClientDataBytes(long bytes) {
        clientDataBytes = bytes;
    }

    /**
     * The heap for ranges, which have to be in memory as a whole: three quarters of what the member itself, its caches (a sixth of the
     * heap) and client data leave. Decoded instances fill the unused budget for that data, so it counts twice up to this budget.
     */
    public long rangeBytes() {
        long heap = Runtime.getRuntime().maxMemory();
        long left = heap - MEMBER_BYTES - heap / 6 - heapOfClientData();
        return Math.max(2L * Limits.PAGE_BYTES, left / 4 * 3);
    }

    /** The heap that client data takes at present, with its decoded instances. */
    public long heapOfClientData() {
        return Math.min(Runtime.getRuntime().maxMemory() / 5 * 2, 2 * clientDataBytes);
    }

    /**
     * Changes the memory of a range that is being read. If it does not fit beside the other ranges and the unread responses, this
     * releases it and returns false, so that of two ranges that compete, one finishes.
     */
    public synchronized boolean resizeRange(long fromBytes, long toBytes) {
        readingBytes -= fromBytes;
        long others = readingBytes + parkedBytes + heldBytes;
        boolean fits = others == 0 || others + toBytes <= rangeBytes();
        readingBytes += fits ? toBytes : 0;
        return fits;
    }

    /** Whether another response may be written now. */
    public boolean hasRoom() {
        return heldBytes < maxBytes;
    }

    /** Completes when there is room, in FIFO order. Fails with {@code OVERLOADED} after the timeout. */
    public CompletableFuture<Void> awaitRoom(Duration timeout) {
        if (hasRoom()) {
            return NOW;
        }
        CompletableFuture<Void> place = new CompletableFuture<>();
        synchronized (this) {
            // Most waiters have the same timeout, so those that have timed out are at the head of the queue.
            while (!waiting.isEmpty() && waiting.element().isDone()) {
                waiting.remove();
            }
            waiting.add(place);
        }
        disconnectSlowestReader();
        // Memory may have been released in the meantime.
        resumeWaiters();
        return place.orTimeout(Math.max(1, timeout.toNanos()), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(late -> CompletableFuture.failedFuture(overloadedError()));
    }

    /**
     * Reserves memory for a response that is about to be written.
     *
     * @param disconnect closes the client's connection; runs if other calls are waiting and the client has not read the
     *     response for a long time
     */
    public Reservation hold(int bytes, Runnable disconnect) {
        Reservation response = new Reservation(bytes, nanoClock.getAsLong(), disconnect);
        synchronized (this) {
            held.add(response);
            heldBytes += bytes;
        }
        return response;
    }

    /** Releases a reservation, because the client has read the response or cancelled the call. */
    public void release(Reservation response) {
        synchronized (this) {
            if (!held.remove(response)) {
                return;
            }
            heldBytes -= response.bytes;
        }
        resumeWaiters();
    }

    /** Counts a response that is already built and is waiting for room. Returns false if too many bytes are waiting. */
    synchronized boolean park(int bytes) {
        if (parkedBytes >= maxBytes / 2) {
            return false;
        }
        parkedBytes += bytes;
        return true;
    }

    synchronized void unpark(int bytes) {
        parkedBytes -= bytes;
    }

    /** Whether so many bytes are waiting that streams should stop producing responses. */
    boolean isCrowded() {
        return parkedBytes >= maxBytes / 4;
    }

    /** Whether any call is waiting for room. */
    public synchronized boolean hasWaiters() {
        return waiting.stream().anyMatch(place -> !place.isDone());
    }

    StoreException overloadedError() {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "responses in flight: " + heldBytes + " bytes (expected: less than " + maxBytes
                        + "; retry when other clients have read their responses, or request less data at a time)");
    }

    /** Resumes the waiters one at a time. A waiter may re-enter this method; the outer call then continues the loop. */
    private void resumeWaiters() {
        synchronized (this) {
            if (serving) {
                return;
            }
            serving = true;
        }
        while (true) {
            CompletableFuture<Void> next;
            synchronized (this) {
                next = hasRoom() ? waiting.poll() : null;
                if (next == null) {
                    serving = false;
                    return;
                }
            }
            // A waiter must not continue in the context of the call that has made room.
            Context.ROOT.run(() -> next.complete(null));
        }
    }

    private void disconnectSlowestReader() {
        long now = nanoClock.getAsLong();
        Reservation eldest;
        synchronized (this) {
            eldest = held.isEmpty() ? null : held.iterator().next();
        }
        if (eldest != null && now - eldest.since > READ_TIMEOUT.toNanos()) {
            eldest.disconnect.run();
        }
    }
}
