package dev.store.server.service.configuration;

import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGetResponse;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy that makes a node look like a member that knows nothing of resolved subscriptions. */
final class OlderMember extends ConfigGrpc.ConfigImplBase implements AutoCloseable {
    private final Node node;
    private final Server server;
    private final List<StreamObserver<ConfigSubscribeRequest>> streams = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean upgraded;
    private volatile boolean down;

    OlderMember(Node node, boolean upgraded) throws IOException {
        this.node = node;
        this.upgraded = upgraded;
        this.server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), InsecureServerCredentials.create())
                .addService(this)
                .build()
                .start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** The rejections that clients have sent. */
    List<String> failures() {
        return failures;
    }

    /** Ends all streams, runs an action, and then serves again. */
    void restart(boolean nowUpgraded, Runnable meanwhile) {
        down = true;
        streams.forEach(stream -> stream.onError(Status.CANCELLED.asException()));
        streams.clear();
        meanwhile.run();
        upgraded = nowUpgraded;
        down = false;
    }

    @Override
    public void get(ConfigGetRequest request, StreamObserver<ConfigGetResponse> out) {
        try {
            ConfigGetResponse.Builder response = ConfigCalls.config(node).get(request).toBuilder();
            response.getEntryBuilder().clearResolution().clearUsesGray();
            out.onNext(response.build());
            out.onCompleted();
        } catch (StatusRuntimeException e) {
            out.onError(e);
        }
    }

    @Override
    public StreamObserver<ConfigSubscribeRequest> subscribe(StreamObserver<ConfigSubscribeResponse> out) {
        StreamObserver<ConfigSubscribeRequest> in =
                ConfigGrpc.newStub(node.channel()).subscribe(out);
        streams.add(in);
        return new StreamObserver<>() {
            @Override
            public void onNext(ConfigSubscribeRequest request) {
                ConfigSubscribeRequest.Builder forwarded = request.toBuilder();
                if (request.hasStart() && !upgraded) {
                    forwarded.getStartBuilder().clearResolve();
                }
                if (!request.getAck().getFailure().isEmpty()) {
                    failures.add(request.getAck().getFailure());
                }
                if (down) {
                    in.onError(Status.CANCELLED.asException());
                } else {
                    in.onNext(forwarded.build());
                }
            }

            @Override
            public void onError(Throwable failure) {
                in.onError(failure);
            }

            @Override
            public void onCompleted() {
                in.onCompleted();
            }
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
