package dev.store.api.client;

import dev.store.api.Limits;
import dev.store.api.v1.OperationId;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Assigns sequence numbers to the writes of one client, and tracks which are in flight (after RIFL, SOSP 2015).
 *
 * <p>The members keep at most {@link Limits#OPERATIONS_PER_CLIENT} responses per client, starting at the lowest number
 * in flight. The window from that number to the next one therefore never exceeds the limit. Further writes wait in a
 * queue of the same length, and fail if it is full.
 */
final class OperationSequencer {
    /** A write that waits for its sequence number. */
    interface Waiter {
        /** Receives the operation id. Called without locks held. */
        void numbered(OperationId operation);

        /** Called instead if the client was closed. */
        void refused();
    }

    private final int window;
    private final long clientId;
    private final BitSet done;
    private final Queue<Waiter> queue = new ArrayDeque<>();
    private long lowest = 1;
    private long next = 1;
    private boolean draining;
    private boolean closed;

    OperationSequencer() {
        this(randomId(), Limits.OPERATIONS_PER_CLIENT);
    }

    OperationSequencer(long clientId, int window) {
        this.clientId = clientId;
        this.window = window;
        this.done = new BitSet(window);
    }

    /** Assigns a sequence number to a write, now or later. Returns false if the queue is full. */
    boolean begin(Waiter waiter) {
        OperationId operation;
        synchronized (this) {
            if (!closed) {
                if (next - lowest < window && queue.isEmpty()) {
                    operation = take();
                } else if (queue.size() < window) {
                    queue.add(waiter);
                    return true;
                } else {
                    return false;
                }
            } else {
                operation = null;
            }
        }
        if (operation == null) {
            waiter.refused();
        } else {
            waiter.numbered(operation);
        }
        return true;
    }

    /** Removes a waiting write from the queue. Returns false if it is no longer waiting. */
    synchronized boolean withdraw(Waiter waiter) {
        return queue.remove(waiter);
    }

    /** Marks an operation as finished: the client has its response, or will not retry it. */
    void end(OperationId operation) {
        synchronized (this) {
            done.set(slot(operation.getSequence()));
            while (lowest < next && done.get(slot(lowest))) {
                done.clear(slot(lowest));
                lowest++;
            }
            if (draining || queue.isEmpty()) {
                return;
            }
            draining = true;
        }
        // A loop instead of recursion, because a write may finish while it is being started here.
        for (; ; ) {
            Waiter waiter;
            OperationId number;
            synchronized (this) {
                if (queue.isEmpty() || next - lowest >= window) {
                    draining = false;
                    return;
                }
                waiter = queue.remove();
                number = take();
            }
            waiter.numbered(number);
        }
    }

    private OperationId take() {
        return OperationId.newBuilder()
                .setClientId(clientId)
                .setSequence(next++)
                .setAcknowledgedBelow(lowest)
                .build();
    }

    private int slot(long sequence) {
        return (int) (sequence % window);
    }

    void close() {
        for (; ; ) {
            @Nullable Waiter waiter;
            synchronized (this) {
                closed = true;
                waiter = queue.poll();
            }
            if (waiter == null) {
                return;
            }
            waiter.refused();
        }
    }

    /**
     * Returns a random client id other than 0. Two clients with the same id would get each other's responses, so it
     * comes from the operating system's generator. That is read directly where possible, because loading
     * {@link SecureRandom} is slow for a short-lived process.
     */
    private static long randomId() {
        long id = 0;
        try (InputStream random = new FileInputStream("/dev/urandom")) {
            byte[] bytes = random.readNBytes(Long.BYTES);
            if (bytes.length == Long.BYTES) {
                id = ByteBuffer.wrap(bytes).getLong();
            }
        } catch (IOException e) {
            id = 0; // Not available on this system.
        }
        while (id == 0) {
            id = new SecureRandom().nextLong();
        }
        return id;
    }
}
