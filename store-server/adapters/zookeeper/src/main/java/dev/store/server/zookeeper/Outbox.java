package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.server.kernel.tls.NodeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The responses and events of one connection, in the order in which they are sent. The view thread adds events, and the
 * connection's event loop does everything else. Only one small chunk at a time is copied for the socket, so many clients can
 * read a large node at once.
 */
final class Outbox {
    private static final int CHUNK_BYTES = 16 << 10;

    /** No further request is served while this much of the responses is unsent. */
    private static final int BACKLOG_BYTES = 2 * CHUNK_BYTES;

    /** After this many writes, the other connections of the event loop get their turn. With TLS, each event is a write. */
    private static final int CHUNKS_PER_TURN = 128;

    private static final int QUEUE_ENTRY_BYTES = 32;
    private static final long STALL_MS = 1_000;

    private final Channel channel;
    private final ConnectionMemory.Account memory;
    private final Owner owner;

    /** Each element is a {@link WatchEvent}, or a {@link Response}. */
    private final Queue<Object> queue = new ArrayDeque<>(2);

    /** The events that have no place in the queue yet. Each response first moves them there, up to {@link #heldAfter}. */
    private final Queue<WatchEvent> events = new ConcurrentLinkedQueue<>();

    private long heldAfter = Long.MAX_VALUE;

    private final AtomicBoolean flushScheduled = new AtomicBoolean();

    /** The rest of the frame that is being sent. */
    private ByteString current = ByteString.EMPTY;

    /** The memory that is counted for the current frame. */
    private long currentCost;

    private long responseBytes;
    private boolean paused;
    private boolean closeWhenEmpty;

    /** @param cost the memory that is counted for it */
    private record Response(ByteString frame, int cost) {}

    /** The connection. */
    interface Owner {
        /** Whether anything may be sent now. If not, the owner flushes when that changes. */
        boolean maySend();

        boolean mayReceive(WatchEvent event);

        /** Called when the client has read from a full socket. */
        void drained();

        /** Called when it is this connection's turn again. The owner flushes. */
        void proceed();
    }

    Outbox(Channel channel, ConnectionMemory.Account memory, Owner owner) {
        this.channel = channel;
        this.memory = memory;
        this.owner = owner;
    }

    /** Adds an event, from any thread. */
    void add(WatchEvent event) {
        if (memory.isClosed()) {
            return;
        }
        events.add(event);
        memory.add(cost(event));
        if (flushScheduled.compareAndSet(false, true)) {
            channel.eventLoop().execute(() -> {
                flushScheduled.set(false);
                flush();
            });
        }
    }

    /** Adds a response, which the next {@link #flush} sends. */
    void add(ByteString response) {
        add(response, false);
    }

    /**
     * Like the other overload.
     *
     * @param shared whether the response shares the memory of the tree, so that it counts only if the client stalls
     */
    void add(ByteString response, boolean shared) {
        int cost = shared ? 0 : response.size();
        responseBytes += response.size();
        placeEvents();
        queue.add(new Response(response, cost));
        memory.add(cost);
    }

    /** Holds back the events after a revision, so that the response to a write precedes the events of the next one. */
    void holdEventsAfter(long zxid) {
        heldAfter = zxid;
    }

    void releaseEvents() {
        heldAfter = Long.MAX_VALUE;
    }

    private void placeEvents() {
        for (WatchEvent next = events.peek(); next != null && next.zxid() <= heldAfter; next = events.peek()) {
            queue.add(events.remove());
        }
    }

    boolean hasRoom() {
        return responseBytes + current.size() < BACKLOG_BYTES;
    }

    /** Sends what is queued, even if the owner may not send, and closes the connection. */
    void finish() {
        closeWhenEmpty = true;
        flush();
    }

    /** Writes until the socket is full, or the turn is over. */
    void flush() {
        placeEvents();
        int chunks = 0;
        while (!paused && channel.isActive() && (closeWhenEmpty || owner.maySend())) {
            if (current.isEmpty() && !next()) {
                if (closeWhenEmpty) {
                    var _ = channel.close();
                }
                return;
            }
            ChannelFuture written = channel.writeAndFlush(chunk());
            if (!written.isDone()) {
                awaitSocket(written);
            } else if (++chunks == CHUNKS_PER_TURN) {
                awaitTurn();
            }
        }
    }

    /** Unlike a plain task, a scheduled one lets the event loop read its sockets first. */
    private void awaitTurn() {
        paused = true;
        Runnable resume = () -> {
            paused = false;
            owner.proceed();
        };
        var _ = channel.eventLoop().schedule(resume, 0, TimeUnit.MILLISECONDS);
    }

    private void awaitSocket(ChannelFuture written) {
        paused = true;
        // The node may have changed by then, and this response is all that keeps its old data in memory.
        Future<?> stalled = channel.eventLoop()
                .schedule(
                        () -> count(Math.max(currentCost, current.size() + responseBytes)),
                        STALL_MS,
                        TimeUnit.MILLISECONDS);
        written.addListener(done -> {
            stalled.cancel(false);
            paused = false;
            if (done.isSuccess()) {
                owner.drained();
            }
        });
    }

    private void count(long cost) {
        memory.add(cost - currentCost);
        currentCost = cost;
    }

    /**
     * With TLS, a chunk becomes a record, and ends with its frame. After each frame, kazoo waits until the socket is readable, so it
     * would overlook further frames that are already decrypted.
     */
    private ByteBuf chunk() {
        boolean oneFrame = queue.isEmpty() || NodeTls.isEncrypted(channel);
        ByteBuf chunk = channel.alloc().ioBuffer(oneFrame ? Math.min(CHUNK_BYTES, current.size()) : CHUNK_BYTES);
        ByteBuffer target = chunk.nioBuffer(0, chunk.capacity());
        do {
            int bytes = Math.min(target.remaining(), current.size());
            current.substring(0, bytes).copyTo(target);
            current = current.substring(bytes);
        } while (!oneFrame && target.hasRemaining() && next());
        return chunk.writerIndex(target.position());
    }

    /** Moves to the next frame; false if there is none. */
    private boolean next() {
        count(0);
        // The owner can close the connection for an event, and no later frame may be sent then.
        for (Object frame = queue.poll(); frame != null && channel.isActive(); frame = queue.poll()) {
            if (frame instanceof WatchEvent event) {
                memory.add(-cost(event));
                if (owner.mayReceive(event)) {
                    current = event.frame();
                    return true;
                }
            } else if (frame instanceof Response response) {
                current = response.frame;
                currentCost = response.cost;
                responseBytes -= current.size();
                return true;
            }
        }
        return false;
    }

    private static long cost(WatchEvent event) {
        return QUEUE_ENTRY_BYTES + 2L * event.frame().size();
    }
}
