package dev.store.bench.age;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import dev.store.raft.keyspace.KeyRange;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Operations on keys in etcd's protocol, which both Store and etcd serve. */
final class Keys implements AutoCloseable {
    private static final int IN_FLIGHT = 256;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(64));

    private final Connections connections;

    Keys(String endpoint) {
        connections = new Connections(List.of(endpoint), 1, 1);
    }

    /** Completes with the revision. */
    CompletableFuture<Long> put(String key) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(VALUE)
                .build();
        return connections
                .request(0, KVGrpc.getPutMethod(), put, TIMEOUT)
                .thenApply(done -> done.getHeader().getRevision());
    }

    void fill(String prefix, int keys) {
        pipeline(keys, i -> put(prefix + i));
    }

    /** Creates and deletes keys whose names never repeat. Each change has its own revision. */
    void turnOver(String prefix, int changes) {
        pipeline(changes / 2, i -> {
            DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix + i))
                    .build();
            return put(prefix + i)
                    .thenCompose(put -> connections.request(0, KVGrpc.getDeleteRangeMethod(), delete, TIMEOUT));
        });
    }

    private static void pipeline(int count, IntFunction<CompletableFuture<?>> request) {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            inFlight.add(request.apply(i));
            if (inFlight.size() == IN_FLIGHT) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
    }

    /** Returns the number of listed keys. */
    int list(String prefix) {
        ByteString start = ByteString.copyFromUtf8(prefix);
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(start)
                .setRangeEnd(KeyRange.successor(start))
                .build();
        return connections
                .request(0, KVGrpc.getRangeMethod(), range, TIMEOUT)
                .join()
                .getKvsCount();
    }

    /** Opens a watch after a revision, and returns the key of its first event. */
    String resume(String prefix, long revision) {
        CompletableFuture<String> changed = new CompletableFuture<>();
        ClientCall<WatchRequest, WatchResponse> call = connections
                .of(0)
                .newCall(
                        WatchGrpc.getWatchMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        if (response.getEventsCount() > 0) {
                            changed.complete(
                                    response.getEvents(0).getKv().getKey().toStringUtf8());
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        changed.completeExceptionally(status.asRuntimeException());
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        ByteString start = ByteString.copyFromUtf8(prefix);
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(start)
                        .setRangeEnd(KeyRange.successor(start))
                        .setStartRevision(revision + 1))
                .build());
        try {
            return changed.join();
        } finally {
            call.cancel("measured", null);
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
