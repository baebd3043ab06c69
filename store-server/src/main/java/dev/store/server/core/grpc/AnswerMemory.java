package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The memory of large answers, counted in bytes over all calls. An answer holds its bytes from the moment it is written
 * until the caller has taken it. While the share is used up, further ones wait, in order; they are not even read until
 * there is room.
 *
 * <p>One answer may go past the share, so that the largest one is possible whatever the share is.
 */
public final class AnswerMemory {
    /** Smaller answers are not counted: that would cost more than they do. */
    static final int COUNTED_BYTES = 64 << 10;

    /** Whoever takes longer over an answer while others wait for its memory is cut off. */
    static final Duration TAKEN_WITHIN = Duration.ofMinutes(1);

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);
    /** All nodes of a process share its memory. */
    private static final AnswerMemory OF_PROCESS = new AnswerMemory(
            Math.min(Runtime.getRuntime().maxMemory() / 8, PlatformDependent.estimateMaxDirectMemory() / 4),
            System::nanoTime);

    private final long maxBytes;
    private final LongSupplier nanoClock;
    private final Set<Held> held = new LinkedHashSet<>();
    private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private volatile long heldBytes;
    private volatile long parkedBytes;
    private boolean serving;

    /** An answer that is being written, and how to end the connection that does not take it. */
    public static final class Held {
        private final int bytes;
        private final long since;
        private final Runnable cutOff;

        private Held(int bytes, long since, Runnable cutOff) {
            this.bytes = bytes;
            this.since = since;
            this.cutOff = cutOff;
        }
    }

    AnswerMemory(long maxBytes, LongSupplier nanoClock) {
        this.maxBytes = maxBytes;
        this.nanoClock = nanoClock;
    }

    /** The memory of this process: an eighth of the heap, or a quarter of what the sockets have, if that is less. */
    public static AnswerMemory ofProcess() {
        return OF_PROCESS;
    }

    /** Bytes that may be held. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Bytes of answers that were written and not taken yet. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Whether another answer may be written now. */
    public boolean hasRoom() {
        return heldBytes < maxBytes;
    }

    /** Completes when there is room, in the order of asking; fails with {@code OVERLOADED} after the patience. */
    public CompletableFuture<Void> room(Duration patience) {
        if (hasRoom()) {
            return NOW;
        }
        CompletableFuture<Void> place = new CompletableFuture<>();
        synchronized (this) {
            // Most have the same patience, so those who gave up stand in front.
            while (!waiting.isEmpty() && waiting.element().isDone()) {
                waiting.remove();
            }
            waiting.add(place);
        }
        cutOffWhoTakesTooLong();
        // It may have come meanwhile.
        serve();
        return place.orTimeout(Math.max(1, patience.toNanos()), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(late -> CompletableFuture.failedFuture(full()));
    }

    /**
     * Takes account of an answer that is written now.
     *
     * @param cutOff ends the connection of the caller; is run if others wait and it has not taken the answer for long
     */
    public Held hold(int bytes, Runnable cutOff) {
        Held answer = new Held(bytes, nanoClock.getAsLong(), cutOff);
        synchronized (this) {
            held.add(answer);
            heldBytes += bytes;
        }
        return answer;
    }

    /** The answer was taken, or nobody wants it any more. */
    public void release(Held answer) {
        synchronized (this) {
            if (!held.remove(answer)) {
                return;
            }
            heldBytes -= answer.bytes;
        }
        serve();
    }

    /** Takes account of an answer that is there already and waits for room; false if too many do. */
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

    /** Whether so much waits that streams should not make more. */
    boolean isCrowded() {
        return parkedBytes >= maxBytes / 4;
    }

    /** Whether anybody waits for room. */
    public synchronized boolean isWaitedFor() {
        return waiting.stream().anyMatch(place -> !place.isDone());
    }

    StoreException full() {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "answers under way: " + heldBytes + " bytes (expected: less than " + maxBytes
                        + "; ask again when others have read theirs, or for less at a time)");
    }

    /** Lets those go on that wait, one after the other. What they do may come back here: then the first one goes on. */
    private void serve() {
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
            next.complete(null);
        }
    }

    private void cutOffWhoTakesTooLong() {
        long now = nanoClock.getAsLong();
        Held eldest;
        synchronized (this) {
            eldest = held.isEmpty() ? null : held.iterator().next();
        }
        if (eldest != null && now - eldest.since > TAKEN_WITHIN.toNanos()) {
            eldest.cutOff.run();
        }
    }
}
