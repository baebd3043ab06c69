package dev.store.bench.cluster;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The least that a server on grpc-java must do for a fleet, which makes its cost the floor of Store's. It speaks a part of etcd's
 * protocol: it confirms each request at once, and pushes a key without a lease to its watchers. It stores, replicates and checks
 * nothing. All its state belongs to its one event loop.
 */
final class BareServer {

    private record Watcher(StreamObserver<WatchResponse> stream, long id, WatchCreateRequest request) {
        void offer(KeyValue entry) {
            if (entry.getKey().startsWith(request.getKey()) && entry.getModRevision() >= request.getStartRevision()) {
                stream.onNext(WatchResponse.newBuilder()
                        .setWatchId(id)
                        .addEvents(Event.newBuilder().setKv(entry))
                        .build());
            }
        }
    }

    /** Only the watchers of the pushed key, so that a push need not search for them. */
    private final List<Watcher> watchers = new ArrayList<>();

    private KeyValue entry = KeyValue.newBuilder().setModRevision(1).build();

    private BareServer() {}

    /** Serves the loopback port that the argument names. */
    static void main(String[] arguments) throws IOException, InterruptedException {
        BareServer server = new BareServer();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])))
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(NioServerSocketChannel.class)
                .directExecutor()
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .addService(server.new Keys())
                .addService(server.new Watches())
                .addService(new Leases())
                .build()
                .start()
                .awaitTermination();
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(entry.getModRevision()).build();
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
            respond(call, RangeResponse.newBuilder().setHeader(header()).build());
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> call) {
            if (request.getLease() == 0) {
                entry = KeyValue.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setModRevision(entry.getModRevision() + 1)
                        .build();
                watchers.forEach(watcher -> watcher.offer(entry));
            }
            respond(call, PutResponse.newBuilder().setHeader(header()).build());
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> stream) {
            AtomicLong ids = new AtomicLong();
            // With a handler, gRPC drops the messages for a closed stream instead of throwing.
            ((ServerCallStreamObserver<WatchResponse>) stream).setOnCancelHandler(() -> {});
            return new Requests<>(request -> {
                Watcher watcher = new Watcher(stream, ids.getAndIncrement(), request.getCreateRequest());
                stream.onNext(WatchResponse.newBuilder()
                        .setWatchId(watcher.id)
                        .setCreated(true)
                        .build());
                if (entry.getKey().startsWith(watcher.request.getKey())) {
                    watchers.add(watcher);
                    watcher.offer(entry);
                }
            });
        }
    }

    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
            respond(call, LeaseGrantResponse.newBuilder().setID(1).build());
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> stream) {
            return new Requests<>(_ ->
                    stream.onNext(LeaseKeepAliveResponse.newBuilder().setTTL(1).build()));
        }
    }

    private static <A> void respond(StreamObserver<A> call, A response) {
        call.onNext(response);
        call.onCompleted();
    }

    /** Handles the requests of a stream that only its client ends. */
    private record Requests<Q>(Consumer<Q> handler) implements StreamObserver<Q> {
        @Override
        public void onNext(Q request) {
            handler.accept(request);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
