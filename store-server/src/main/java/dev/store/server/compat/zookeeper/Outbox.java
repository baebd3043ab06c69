package dev.store.server.compat.zookeeper;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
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

    private static final int QUEUE_ENTRY_BYTES = 32;

    private final Channel channel;
    private final ConnectionMemory.Account memory;
    private final Owner owner;

    /** Each element is a {@link WatchEvent}, or the {@link ByteString} of a response. */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean flushScheduled = new AtomicBoolean();

    /** The rest of the frame that is being sent. */
    private ByteString current = ByteString.EMPTY;

    private long responseBytes;
    private boolean writing;
    private boolean closeWhenEmpty;

    /** The connection. */
    interface Owner {
        /** Whether anything may be sent now. If not, the owner flushes when that changes. */
        boolean maySend();

        boolean mayReceive(WatchEvent event);

        /** Called when the outbox has made progress by itself. */
        void drained();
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
        queue.add(event);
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
        responseBytes += response.size();
        queue.add(response);
    }

    boolean hasRoom() {
        return responseBytes + current.size() < BACKLOG_BYTES;
    }

    /** Sends what is queued, even if the owner may not send, and closes the connection. */
    void finish() {
        closeWhenEmpty = true;
        flush();
    }

    /** Writes until the socket is full. */
    void flush() {
        while (!writing && channel.isActive() && (closeWhenEmpty || owner.maySend())) {
            if (current.isEmpty() && !next()) {
                if (closeWhenEmpty) {
                    var unused = channel.close();
                }
                return;
            }
            ChannelFuture written = channel.writeAndFlush(chunk());
            if (!written.isDone()) {
                writing = true;
                written.addListener(done -> {
                    writing = false;
                    owner.drained();
                });
            }
        }
    }

    private ByteBuf chunk() {
        ByteBuf chunk = channel.alloc().ioBuffer(queue.isEmpty() ? Math.min(CHUNK_BYTES, current.size()) : CHUNK_BYTES);
        ByteBuffer target = chunk.nioBuffer(0, chunk.capacity());
        do {
            int bytes = Math.min(target.remaining(), current.size());
            current.substring(0, bytes).copyTo(target);
            current = current.substring(bytes);
        } while (target.hasRemaining() && next());
        return chunk.writerIndex(target.position());
    }

    /** Moves to the next frame; false if there is none. */
    private boolean next() {
        for (Object frame = queue.poll(); frame != null; frame = queue.poll()) {
            if (frame instanceof WatchEvent event) {
                memory.add(-cost(event));
                if (owner.mayReceive(event)) {
                    current = event.frame();
                    return true;
                }
            } else {
                current = (ByteString) frame;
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
