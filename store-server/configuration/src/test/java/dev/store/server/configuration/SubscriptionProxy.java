package dev.store.server.configuration;

import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A proxy for the subscriptions of a node, which records rejections and can interrupt the streams. */
final class SubscriptionProxy extends SubscriptionsGrpc.SubscriptionsImplBase implements AutoCloseable {
    private final Node node;
    private final Server server;
    private final List<StreamObserver<SubscribeRequest>> streams = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean down;
    private volatile boolean ignoresResolve;

    SubscriptionProxy(Node node) throws IOException {
        this.node = node;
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

    /** Acts like a member of 0.3.0. */
    void ignoreResolve() {
        ignoresResolve = true;
    }

    /** Ends all streams, runs an action, and then serves again. */
    void restart(Runnable meanwhile) {
        down = true;
        streams.forEach(stream -> stream.onError(Status.CANCELLED.asException()));
        streams.clear();
        meanwhile.run();
        down = false;
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> out) {
        StreamObserver<SubscribeRequest> in =
                SubscriptionsGrpc.newStub(node.channel()).subscribe(out);
        streams.add(in);
        return new StreamObserver<>() {
            @Override
            public void onNext(SubscribeRequest request) {
                SubscribeRequest.Builder forwarded = request.toBuilder();
                for (SubscriptionCommand.Builder command : forwarded.getCommandsBuilderList()) {
                    if (command.hasConfig() && ignoresResolve) {
                        command.getConfigBuilder().clearResolve();
                    }
                    if (!command.getAck().getFailure().isEmpty()) {
                        failures.add(command.getAck().getFailure());
                    }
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
