package dev.store.server.kernel.stream;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Base class of a bidirectional gRPC stream. Requests are handled in the same serial task (the pump of
 * {@link ResponseStream}) that writes the responses.
 *
 * @param <Q> the request type
 * @param <A> the response type
 */
public abstract class RequestStream<Q, A> extends ResponseStream<A> implements StreamObserver<Q> {
    private final Queue<Q> requests = new ConcurrentLinkedQueue<>();

    private volatile boolean halfClosed;
    private volatile boolean stopping;

    /**
     * Creates the stream. Call {@link #start} to read its first request.
     *
     * @param executor runs the pump
     */
    protected RequestStream(ServerCallStreamObserver<A> call, Executor executor) {
        super(call, executor);
    }

    /** Starts the stream and reads the first request. */
    public void start() {
        listen();
        call().request(1);
    }

    /** Registers the handlers, without reading a request yet. */
    @Override
    public final void listen() {
        super.listen();
        call().disableAutoRequest();
    }

    @Override
    public final void onNext(Q request) {
        requests.add(request);
        wake();
    }

    @Override
    public final void onError(Throwable failure) {
        cancel();
    }

    @Override
    public final void onCompleted() {
        halfClosed = true;
        wake();
    }

    /**
     * Sends the pending responses, then closes the stream. Called when the node shuts down or has lost contact with the
     * leader.
     */
    public final void stop() {
        stopping = true;
        wake();
    }

    /** The error that tells the client to reopen the stream on another member. */
    protected StatusRuntimeException stopped() {
        return GrpcErrors.toGrpc(new StoreException(
                ErrorCode.NOT_READY,
                "the member is stopping, or does not keep up with a leader (expected: a retry on another member)"));
    }

    /** Whether the stream closes once the client has closed its sending side and all responses are written. */
    protected boolean endsAfterLastRequest() {
        return true;
    }

    /** The next received request; null if there is none. */
    protected final @Nullable Q nextRequest() {
        return requests.poll();
    }

    /**
     * Closes the stream if the client has sent its last request or the node is stopping. Call it when all responses are
     * written.
     */
    protected final void finishIfDone() {
        if (whenClosed().isDone()) {
            return;
        }
        if (stopping) {
            closeWith(stopped());
        } else if (halfClosed && requests.isEmpty() && endsAfterLastRequest()) {
            complete();
        }
    }
}
