package dev.store.bench.store;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Event;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.WatchCancel;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.bench.load.Connections;
import dev.store.bench.load.Failures;
import dev.store.bench.load.FanOutWorkload;
import dev.store.bench.load.Operation;
import dev.store.bench.load.WatchCycleWorkload;
import dev.store.bench.load.Workload;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;

/** Opens Store watches of one key, with a configurable number of watches per stream. */
final class StoreWatches implements FanOutWorkload.Protocol {
    private final Connections connections;
    private final int watchesPerStream;
    private final List<StreamObserver<WatchRequest>> streams = new ArrayList<>();

    StoreWatches(Connections connections, int watchesPerStream) {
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
                                .setCreate(WatchCreate.newBuilder()
                                        .setWatchId(1)
                                        .setKeys(KeySelector.newBuilder()
                                                .setKey(ByteString.copyFromUtf8("cycle/" + client))))
                                .build(),
                        created -> WatchRequest.newBuilder()
                                .setCancel(WatchCancel.newBuilder().setWatchId(created.getWatchId()))
                                .build(),
                        WatchResponse::hasCreated,
                        WatchResponse::hasCanceled));
    }

    @Override
    public void watch(int watchers, FanOutWorkload.WatchListener arrivals) {
        for (int left = watchers; left > 0; left -= watchesPerStream) {
            StreamObserver<WatchRequest> requests = ClientCalls.asyncBidiStreamingCall(
                    connections.of(streams.size()).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                    new ResponseObserver(arrivals));
            streams.add(requests);
            for (int i = 1; i <= Math.min(left, watchesPerStream); i++) {
                requests.onNext(WatchRequest.newBuilder()
                        .setCreate(WatchCreate.newBuilder()
                                .setWatchId(i)
                                .setKeys(KeySelector.newBuilder().setKey(FanOutWorkload.KEY)))
                        .build());
            }
        }
    }

    @Override
    public void put(int client, ByteString value, Operation.Callback done) {
        connections.call(
                client,
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(FanOutWorkload.KEY).setValue(value))
                        .build(),
                done);
    }

    @Override
    public void close() {
        streams.forEach(StreamObserver::onCompleted);
    }

    private static final class ResponseObserver implements StreamObserver<WatchResponse> {
        private final FanOutWorkload.WatchListener arrivals;

        ResponseObserver(FanOutWorkload.WatchListener arrivals) {
            this.arrivals = arrivals;
        }

        @Override
        public void onNext(WatchResponse response) {
            if (response.hasCreated()) {
                arrivals.opened();
            } else if (response.hasCanceled()) {
                arrivals.failed(response.getCanceled().getReason());
            }
            for (Event event : response.getEventsList()) {
                arrivals.received(event.getEntry().getValue());
            }
        }

        @Override
        public void onError(Throwable failure) {
            arrivals.failed(Failures.code(failure));
        }

        @Override
        public void onCompleted() {}
    }
}
