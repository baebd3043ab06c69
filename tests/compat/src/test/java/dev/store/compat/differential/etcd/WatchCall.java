package dev.store.compat.differential.etcd;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One watch stream and the responses that arrive on it. */
final class WatchCall implements AutoCloseable {
    private static final int FRAGMENT_FIELD = 7;

    /** Responses, and at the end the status of the call. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    private final StreamObserver<WatchRequest> requests;

    WatchCall(EtcdConnection server) {
        requests = WatchGrpc.newStub(server.channel()).watch(new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                received.add(response);
            }

            @Override
            public void onError(Throwable failure) {
                received.add(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                received.add(Status.OK);
            }
        });
    }

    /** Sends a create request and returns the next response. */
    WatchResponse create(WatchCreateRequest.Builder create) {
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        return next();
    }

    void cancel(long watchId) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
                .build());
    }

    void requestProgress() {
        requests.onNext(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    void halfClose() {
        requests.onCompleted();
    }

    WatchResponse next() {
        return poll(EtcdConnection.TIMEOUT).orElseThrow(() -> new AssertionError("no watch response arrived"));
    }

    Optional<WatchResponse> poll(Duration timeout) {
        Object next;
        try {
            next = received.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        if (next instanceof Status status) {
            throw status.asRuntimeException();
        }
        return Optional.ofNullable((WatchResponse) next);
    }

    /**
     * The events up to a revision, which must have one, or the response that canceled the watch. How a server groups revisions
     * into responses depends on timing, so the grouping is not returned.
     */
    List<String> eventsThrough(long revision) {
        List<String> seen = new ArrayList<>();
        long reached = 0;
        while (reached < revision) {
            WatchResponse response = next();
            if (response.getCanceled()) {
                seen.add(CallResult.text(response));
                break;
            }
            for (Event event : response.getEventsList()) {
                seen.add(response.getWatchId() + ": " + CallResult.text(event));
                reached = isFragment(response) ? reached : event.getKv().getModRevision();
            }
        }
        return seen;
    }

    static boolean isFragment(WatchResponse response) {
        return response.getUnknownFields().hasField(FRAGMENT_FIELD);
    }

    @Override
    public void close() {
        requests.onError(Status.CANCELLED.asRuntimeException());
    }
}
