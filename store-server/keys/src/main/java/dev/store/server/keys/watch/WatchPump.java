package dev.store.server.keys.watch;

import dev.store.raft.watch.WatchOutput;
import dev.store.server.kernel.stream.RequestStream;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Base class of a gRPC stream that multiplexes watches, in any protocol.
 *
 * <p>One serial task, the pump, serves the watches that have something to send. It serves them round-robin, so that a
 * busy watch does not starve the others. Unwritten events stay in the watchers, whose buffers are bounded. The next
 * request is read from the connection only after the previous one has been handled.
 *
 * @param <Q> the request type
 */
public abstract class WatchPump<Q> extends RequestStream<Q, WatchFrame> {
    private static final int FRAME_BYTES = 128 * 1024;
    /** After this many frames, the stream yields the thread to other streams. */
    private static final int FRAMES_PER_TURN = 64;

    private final Consumer<? super WatchPump<Q>> whenEnded;
    private final Queue<OpenWatch> readable = new ConcurrentLinkedQueue<>();
    /** Accessed only by the pump. */
    private final ArrayDeque<WatchFrame> responses = new ArrayDeque<>();

    /** The only watch that may write at present, if any. Accessed only by the pump. */
    private @Nullable OpenWatch reserved;

    /**
     * Creates the stream. Call {@link #start} to read its first request.
     *
     * @param whenEnded called when the stream has released its resources
     */
    protected WatchPump(
            ServerCallStreamObserver<WatchFrame> call, Executor executor, Consumer<? super WatchPump<Q>> whenEnded) {
        super(call, executor);
        this.whenEnded = whenEnded;
    }

    /** Handles one request. */
    protected abstract void handle(Q request);

    /** Writes one output of a watch. */
    protected abstract void emit(OpenWatch watch, WatchOutput output);

    /** Closes all watches. */
    protected abstract void closeWatches();

    /** Queues the response to a request. It is written before any further watch output. */
    protected final void respond(WatchFrame frame) {
        responses.add(frame);
    }

    /** Queues a watch that may have output. Any thread may call this. */
    protected final void enqueue(OpenWatch watch) {
        readable.add(watch);
        wake();
    }

    /** Lets only this watch write, until it is called with null. Responses to requests wait too. */
    protected final void reserveFor(@Nullable OpenWatch watch) {
        reserved = watch;
    }

    protected final @Nullable OpenWatch reserved() {
        return reserved;
    }

    @Override
    protected final void release() {
        closeWatches();
        readable.clear();
        responses.clear();
        whenEnded.accept(this);
    }

    @Override
    protected final void work() {
        takeRequests();
        int frames = 0;
        while (isWritable()) {
            if (frames++ == FRAMES_PER_TURN) {
                wake();
                return;
            }
            OpenWatch only = reserved;
            if (only != null) {
                if (writeReserved(only)) {
                    continue;
                }
                return;
            }
            WatchFrame response = responses.poll();
            if (response != null) {
                call().onNext(response);
                if (responses.isEmpty()) {
                    call().request(1);
                    takeRequests();
                }
                continue;
            }
            OpenWatch watch = readable.poll();
            if (watch == null) {
                finishIfDone();
                return;
            }
            WatchOutput output = watch.poll(FRAME_BYTES);
            if (output != null) {
                emit(watch, output);
            }
        }
    }

    /** Returns false if the watch has no output yet. The watch wakes the pump when it has some. */
    private boolean writeReserved(OpenWatch watch) {
        readable.remove(watch);
        WatchOutput output = watch.poll(FRAME_BYTES);
        if (output == null) {
            finishIfDone();
            return false;
        }
        emit(watch, output);
        return true;
    }

    private void takeRequests() {
        while (responses.isEmpty()) {
            @Nullable Q request = nextRequest();
            if (request == null) {
                return;
            }
            handle(request);
            if (responses.isEmpty()) {
                call().request(1);
            }
        }
    }
}
