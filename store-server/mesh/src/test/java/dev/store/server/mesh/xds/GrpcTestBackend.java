package dev.store.server.mesh.xds;

import com.google.protobuf.StringValue;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.testing.TestCluster.Node;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A gRPC test server that responds with its own name, and is registered as an instance of a service. */
final class GrpcTestBackend implements AutoCloseable {
    private static final MethodDescriptor<StringValue, StringValue> WHO = method("Who");

    /** A method that never responds. */
    private static final MethodDescriptor<StringValue, StringValue> NEVER = method("Never");

    private final Node member;
    private final InstanceRef ref;
    private final Server server;

    private GrpcTestBackend(Node member, InstanceRef ref, Server server) {
        this.member = member;
        this.ref = ref;
        this.server = server;
    }

    private static MethodDescriptor<StringValue, StringValue> method(String name) {
        return MethodDescriptor.<StringValue, StringValue>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("test.Names/" + name)
                .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                .build();
    }

    static GrpcTestBackend start(Node member, Instance.Builder instance) throws IOException {
        return start(
                member,
                instance,
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }

    /**
     * Starts the server and registers it.
     *
     * @param listening the builder with the server's address and credentials
     */
    static GrpcTestBackend start(Node member, Instance.Builder instance, ServerBuilder<?> listening)
            throws IOException {
        Server server = listening
                .addService(ServerServiceDefinition.builder("test.Names")
                        .addMethod(WHO, ServerCalls.asyncUnaryCall((request, responses) -> {
                            responses.onNext(StringValue.of(instance.getId()));
                            responses.onCompleted();
                        }))
                        .addMethod(NEVER, ServerCalls.asyncUnaryCall((request, responses) -> {}))
                        .build())
                .build()
                .start();
        instance.setNode("here")
                .setAddress("localhost")
                .addPorts(Port.newBuilder().setName("grpc").setProtocol("grpc").setNumber(server.getPort()));
        member.discovery()
                .register(RegisterRequest.newBuilder().setInstance(instance).build());
        InstanceRef ref = InstanceRef.newBuilder()
                .setService(instance.getService())
                .setNode("here")
                .setId(instance.getId())
                .build();
        return new GrpcTestBackend(member, ref, server);
    }

    /** Makes a call, and returns the name of the instance that responded. */
    static String call(Channel channel) {
        return ClientCalls.blockingUnaryCall(
                        channel,
                        WHO,
                        io.grpc.CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                        StringValue.getDefaultInstance())
                .getValue();
    }

    /** Starts a call that stays open until it is cancelled. */
    static Future<StringValue> hang(Channel channel) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(NEVER, io.grpc.CallOptions.DEFAULT), StringValue.getDefaultInstance());
    }

    void deregister() {
        var _ = member.discovery()
                .deregister(DeregisterRequest.newBuilder().setRef(ref).build());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
