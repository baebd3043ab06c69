package dev.store.bench.soak;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.grpc.CallOptions;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The etcd workload: a watch, and a key and a lock on a lease that is left to expire. The watches share one stream. */
final class EtcdStep implements Activity.Step {
    private final Connections connections;
    private @Nullable BlockingClientCall<WatchRequest, WatchResponse> stream;

    EtcdStep(Connections connections) {
        this.connections = connections;
    }

    @Override
    public void run(long number) throws Exception {
        int node = Clients.node(number);
        ByteString key = ByteString.copyFromUtf8("etcd/" + number);
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder()
                .setTTL(StoreActivities.TTL.toSeconds())
                .build();
        long lease = connections
                .request(node, LeaseGrpc.getLeaseGrantMethod(), grant)
                .join()
                .getID();
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(key)
                .setLease(lease)
                .build();
        long revision = connections
                .request(node, KVGrpc.getPutMethod(), put)
                .join()
                .getHeader()
                .getRevision();
        LockRequest lock = LockRequest.newBuilder().setName(key).setLease(lease).build();
        connections.request(node, LockGrpc.getLockMethod(), lock).join();
        watch(WatchCreateRequest.newBuilder()
                .setKey(key)
                .setStartRevision(revision)
                .setProgressNotify(true)
                .build());
    }

    private void watch(WatchCreateRequest create) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> call = stream != null
                ? stream
                : ClientCalls.blockingBidiStreamingCall(
                        connections.of(1), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        stream = null;
        try {
            call.write(WatchRequest.newBuilder().setCreateRequest(create).build());
            WatchResponse response;
            do {
                response = Objects.requireNonNull(
                        call.read(Clients.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS), "the watch stream has closed");
            } while (response.getEventsCount() == 0
                    || !response.getEvents(0).getKv().getKey().equals(create.getKey()));
            call.write(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(response.getWatchId()))
                    .build());
            stream = call;
        } finally {
            if (stream == null) {
                call.cancel("the operation failed", null);
            }
        }
    }
}
