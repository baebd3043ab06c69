package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.etcd.v3.Event;
import dev.store.server.etcd.v3.WatchCancelRequest;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.etcd.v3.WatchGrpc;
import dev.store.server.etcd.v3.WatchProgressRequest;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.etcd.v3.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A test client for one etcd watch stream, which collects the responses. */
public final class EtcdWatchCall implements StreamObserver<WatchResponse>, AutoCloseable {
    private final LinkedBlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Deque<Event> events = new ArrayDeque<>();
    private final StreamObserver<WatchRequest> requests;

    public EtcdWatchCall(EtcdStubs stubs) {
        this(stubs.watch());
    }

    public EtcdWatchCall(WatchGrpc.WatchStub stub) {
        requests = stub.watch(this);
    }

    /** Creates a watch and returns the first response. */
    public WatchResponse create(WatchCreateRequest.Builder create) throws InterruptedException {
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        return next();
    }

    public void cancel(long id) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    public void requestProgress() {
        requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    public void send(WatchRequest request) {
        requests.onNext(request);
    }

    /** Closes the client's sending side. */
    public void halfClose() {
        requests.onCompleted();
    }

    /** The next response. */
    public WatchResponse next() throws InterruptedException {
        WatchResponse response = responses.poll(20, TimeUnit.SECONDS);
        assertThat(response).as("a response within 20 s").isNotNull();
        return Objects.requireNonNull(response);
    }

    /** The next event, regardless of which response carries it. */
    public Event nextEvent() throws InterruptedException {
        while (events.isEmpty()) {
            events.addAll(next().getEventsList());
        }
        return events.remove();
    }

    /** Completes when the server closes the stream. */
    public CompletableFuture<Void> closed() {
        return closed;
    }

    @Override
    public void onNext(WatchResponse response) {
        responses.add(response);
    }

    @Override
    public void onError(@Nullable Throwable failure) {
        closed.completeExceptionally(Objects.requireNonNull(failure));
    }

    @Override
    public void onCompleted() {
        closed.complete(null);
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asRuntimeException());
    }
}
