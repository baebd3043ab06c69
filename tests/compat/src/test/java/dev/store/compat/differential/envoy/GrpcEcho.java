package dev.store.compat.differential.envoy;

import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsBootstrapResponse;
import dev.store.api.v1.XdsGrpc;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A gRPC instance on loopback. It implements one method of Store's API, and responds with its own port. */
final class GrpcEcho implements AutoCloseable {
    private static final MethodDescriptor<XdsBootstrapRequest, XdsBootstrapResponse> METHOD =
            XdsGrpc.getBootstrapMethod();

    private final Server server;

    GrpcEcho() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(XdsGrpc.SERVICE_NAME)
                        .addMethod(METHOD, ServerCalls.asyncUnaryCall((request, call) -> {
                            call.onNext(XdsBootstrapResponse.newBuilder()
                                    .setText(Integer.toString(port()))
                                    .build());
                            call.onCompleted();
                        }))
                        .build())
                .build();
        server.start();
    }

    int port() {
        return server.getPort();
    }

    /** Calls a service through a proxy several times, and returns the ports of the instances that responded. */
    static Set<Integer> call(Envoy envoy, String service, int times) {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + envoy.port(), InsecureChannelCredentials.create())
                .overrideAuthority(service)
                .build();
        try {
            return Stream.generate(() -> ClientCalls.blockingUnaryCall(
                            channel, METHOD, CallOptions.DEFAULT, XdsBootstrapRequest.getDefaultInstance()))
                    .limit(times)
                    .map(response -> Integer.parseInt(response.getText()))
                    .collect(Collectors.toSet());
        } finally {
            channel.shutdownNow();
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
