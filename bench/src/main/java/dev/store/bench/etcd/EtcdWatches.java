package dev.store.bench.etcd;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import dev.store.bench.load.Failures;
import dev.store.bench.load.FanOutWorkload;
import dev.store.bench.load.Operation;
import dev.store.bench.load.WatchCycleWorkload;
import dev.store.bench.load.Workload;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;

/** Opens etcd watches of one key, with a configurable number of watches per stream. */
final class EtcdWatches implements FanOutWorkload.Protocol {
    private final Connections connections;
    private final int watchesPerStream;
    private final List<StreamObserver<WatchRequest>> streams = new ArrayList<>();
    private volatile boolean closed;

    EtcdWatches(Connections connections, int watchesPerStream) {
        this.connections = connections;
        this.watchesPerStream = watchesPerStream;
    }

    /** Returns a workload in which each client repeatedly creates and cancels a watch on its own key. */
    static Workload cycles(String name, Connections connections, int clients) {
        return new WatchCycleWorkload<>(
                name,
                connections,
                clients,
                new WatchCycleWorkload.Protocol<>(
                        WatchGrpc.getWatchMethod(),
                        client -> WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("cycle/" + client)))
                                .build(),
                        created -> WatchRequest.newBuilder()
                                .setCancelRequest(
                                        WatchCancelRequest.newBuilder().setWatchId(created.getWatchId()))
                                .build(),
                        WatchResponse::getCreated,
                        WatchResponse::getCanceled));
    }

    @Override
    public void watch(int watchers, FanOutWorkload.WatchListener arrivals) {
        WatchRequest create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(FanOutWorkload.KEY))
                .build();
        for (int left = watchers; left > 0; left -= watchesPerStream) {
            StreamObserver<WatchRequest> requests = ClientCalls.asyncBidiStreamingCall(
                    connections.of(streams.size()).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                    new ResponseObserver(arrivals));
            streams.add(requests);
            for (int i = 0; i < Math.min(left, watchesPerStream); i++) {
                requests.onNext(create);
            }
        }
    }

    @Override
    public void put(int client, ByteString value, Operation.Callback done) {
        connections.call(
                client,
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder()
                        .setKey(FanOutWorkload.KEY)
                        .setValue(value)
                        .build(),
                done);
    }

    @Override
    public void close() {
        closed = true;
        // A watch stream stays open after a half-close, so cancel it.
        streams.forEach(stream -> stream.onError(
                Status.CANCELLED.withDescription("the workload has finished").asException()));
    }

    private final class ResponseObserver implements StreamObserver<WatchResponse> {
        private final FanOutWorkload.WatchListener arrivals;

        ResponseObserver(FanOutWorkload.WatchListener arrivals) {
            this.arrivals = arrivals;
        }

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCreated()) {
                arrivals.opened();
            } else if (response.getCanceled()) {
                arrivals.failed("CANCELED");
            }
            for (Event event : response.getEventsList()) {
                arrivals.received(event.getKv().getValue());
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (!closed) {
                arrivals.failed(Failures.code(failure));
            }
        }

        @Override
        public void onCompleted() {}
    }
}
