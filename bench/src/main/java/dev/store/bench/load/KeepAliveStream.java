package dev.store.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A keepalive stream for one lease. It needs no lock, because only one client uses it, with one request in flight.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class KeepAliveStream<Q, R> implements StreamObserver<R> {
    private final Q request;
    private final Predicate<R> alive;
    private final boolean forOneMessage;
    private final StreamObserver<Q> requests;
    private volatile Operation.@Nullable Callback waiting;
    private volatile @Nullable String failure;

    private KeepAliveStream(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Predicate<R> alive, boolean forOneMessage) {
        this.request = request;
        this.alive = alive;
        this.forOneMessage = forOneMessage;
        this.requests = ClientCalls.asyncBidiStreamingCall(channel.newCall(method, CallOptions.DEFAULT), this);
    }

    /**
     * Opens a stream for many sequential keepalives.
     *
     * @param alive tests whether a response reports the lease as alive
     */
    public static <Q, R> KeepAliveStream<Q, R> open(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Predicate<R> alive) {
        return new KeepAliveStream<>(channel, method, request, alive, false);
    }

    /**
     * Sends one keepalive on a new stream. The operation completes when the stream is closed.
     *
     * @param alive tests whether a response reports the lease as alive
     */
    public static <Q, R> void once(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Predicate<R> alive, Operation.Callback done) {
        KeepAliveStream<Q, R> stream = new KeepAliveStream<>(channel, method, request, alive, true);
        stream.renew(done);
        stream.halfClose();
    }

    /** Sends a keepalive. */
    public void renew(Operation.Callback done) {
        String ended = failure;
        if (ended != null) {
            done.failed(ended);
            return;
        }
        waiting = done;
        requests.onNext(request);
    }

    /** Half-closes the stream. */
    public void halfClose() {
        if (failure == null) {
            requests.onCompleted();
        }
    }

    @Override
    public void onNext(R response) {
        if (!alive.test(response)) {
            complete("LEASE_NOT_FOUND");
        } else if (!forOneMessage) {
            complete(null);
        }
    }

    @Override
    public void onError(Throwable error) {
        failure = Failures.code(error);
        complete(failure);
    }

    @Override
    public void onCompleted() {
        failure = "STREAM_ENDED";
        complete(forOneMessage ? null : failure);
    }

    private void complete(@Nullable String error) {
        Operation.Callback done = waiting;
        if (done != null) {
            waiting = null;
            if (error == null) {
                done.succeeded();
            } else {
                done.failed(error);
            }
        }
    }
}
