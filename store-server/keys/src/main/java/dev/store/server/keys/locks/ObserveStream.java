package dev.store.server.keys.locks;

import dev.store.api.v1.ObserveLockResponse;
import dev.store.server.kernel.grpc.ResponseHeaders;
import io.grpc.stub.ServerCallStreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one client that observes a lock's holder. It sends only the newest state when the connection is
 * writable, so a slow client costs one message of memory and delays no other.
 */
final class ObserveStream implements QueueView.Observer {
    private final ResponseHeaders headers;
    private final ServerCallStreamObserver<ObserveLockResponse> call;
    private @Nullable State pending;
    private boolean sending;
    private boolean ended;

    private record State(long revision, @Nullable QueueEntry holder) {}

    ObserveStream(ResponseHeaders headers, ServerCallStreamObserver<ObserveLockResponse> call) {
        this.headers = headers;
        this.call = call;
    }

    @Override
    public void onHolder(long revision, @Nullable QueueEntry holder) {
        synchronized (this) {
            pending = new State(revision, holder);
        }
        send();
    }

    /** Called when the connection becomes writable. */
    void onReady() {
        send();
    }

    /** Closes the stream because the client has gone or must use another member. */
    void end(@Nullable Throwable error) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        if (error != null) {
            call.onError(error);
        }
    }

    private void send() {
        synchronized (this) {
            if (sending) {
                return; // The sending thread checks for a newer state before it stops.
            }
            sending = true;
        }
        State next = next();
        while (next != null) {
            ObserveLockResponse.Builder response =
                    ObserveLockResponse.newBuilder().setHeader(headers.at(next.revision));
            if (next.holder != null) {
                response.setHolder(next.holder.holder());
            }
            call.onNext(response.build());
            next = next();
        }
    }

    private synchronized @Nullable State next() {
        State state = ended || !call.isReady() ? null : pending;
        if (state == null) {
            sending = false;
        } else {
            pending = null;
        }
        return state;
    }
}
