package dev.store.server.kernel.stream;

import dev.store.api.error.GrpcErrors;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A pipelined bidirectional stream that sends one response per request, in request order.
 *
 * <p>A fixed number of requests is in flight at a time, so that requests of one client can share log entries and
 * leadership confirmations. The next request is read from the connection only after a response has been written, and
 * responses wait while the client is not reading. This bounds the memory of a stream. The first failure closes the
 * stream, after the earlier responses have been sent.
 */
public final class PipelinedStream<Q, A> extends RequestStream<Q, A> {
    private final Function<Q, CompletableFuture<A>> work;

    /** Accessed only by the pump. */
    private final Deque<CompletableFuture<A>> inFlight = new ArrayDeque<>();

    private PipelinedStream(
            ServerCallStreamObserver<A> call, Function<Q, CompletableFuture<A>> work, SynchronizationContext pump) {
        super(call, pump);
        this.work = work;
    }

    /**
     * Starts the stream and reads its first requests.
     *
     * @param call a server call
     * @param maxInFlight the maximum number of requests in flight
     * @param work handles one request; an exception closes the call
     */
    public static <Q, A> PipelinedStream<Q, A> start(
            StreamObserver<A> call, int maxInFlight, Function<Q, CompletableFuture<A>> work) {
        ServerCallStreamObserver<A> serverCall = (ServerCallStreamObserver<A>) call;
        // The pump runs on the thread where a request or a response arrives. It never blocks, and a dedicated thread
        // would cost more.
        PipelinedStream<Q, A> stream = new PipelinedStream<>(
                serverCall,
                work,
                new SynchronizationContext((thread, failure) -> serverCall.onError(GrpcErrors.toGrpc(failure))));
        stream.listen();
        serverCall.request(maxInFlight);
        return stream;
    }

    @Override
    protected void work() {
        for (Q request = nextRequest(); request != null; request = nextRequest()) {
            CompletableFuture<A> response = begin(request);
            inFlight.add(response);
            var _ = response.whenComplete((done, failure) -> wake());
        }
        while (isWritable() && !inFlight.isEmpty() && inFlight.element().isDone()) {
            call().onNext(inFlight.remove().join());
            call().request(1);
        }
        if (inFlight.isEmpty()) {
            finishIfDone();
        }
    }

    private CompletableFuture<A> begin(Q request) {
        try {
            return work.apply(request);
        } catch (RuntimeException e) {
            // Reported in request order, like any other failure.
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    protected void release() {
        inFlight.clear();
    }
}
