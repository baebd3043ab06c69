package dev.store.server.core.grpc;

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
 * A stream of requests that is answered by a stream: the pump takes requests too.
 *
 * @param <Q> requests
 * @param <A> answers
 */
public abstract class RequestStream<Q, A> extends AnswerStream<A> implements StreamObserver<Q> {
    private final Queue<Q> requests = new ConcurrentLinkedQueue<>();

    private volatile boolean halfClosed;
    private volatile boolean stopping;

    /**
     * Makes the stream; {@link #start} takes its first request.
     *
     * @param executor runs the pump
     */
    protected RequestStream(ServerCallStreamObserver<A> call, Executor executor) {
        super(call, executor);
    }

    /** Takes the first request. */
    public void start() {
        listen();
        call().request(1);
    }

    /** Listens to the connection, and takes no request yet. */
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

    /** The node stops, or hears of no leader: says what there is to say, then ends the stream. */
    public final void stop() {
        stopping = true;
        wake();
    }

    /** What a client is told whose stream ends because another member serves it better. */
    protected StatusRuntimeException stopped() {
        return GrpcErrors.toGrpc(new StoreException(
                ErrorCode.NOT_READY, "the member is stopping, or hears of no leader (expected: another member)"));
    }

    /** Whether the stream ends once the client has closed its sending side and all responses are written. */
    protected boolean endsAfterLastRequest() {
        return true;
    }

    /** The next request that has come; null if there is none. */
    protected final @Nullable Q nextRequest() {
        return requests.poll();
    }

    /** Everything there was to say is said: ends the stream if the client asks for no more, or the node stops. */
    protected final void finishIfDone() {
        if (ended().isDone()) {
            return;
        }
        if (stopping) {
            endWith(stopped());
        } else if (halfClosed && requests.isEmpty() && endsAfterLastRequest()) {
            complete();
        }
    }
}
