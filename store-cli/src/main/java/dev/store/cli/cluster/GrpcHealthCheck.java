package dev.store.cli.cluster;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import dev.store.cli.call.BlockingClient;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/** Calls the standard gRPC health check (grpc.health.v1), which requires no permission. */
final class GrpcHealthCheck {
    private static final MethodDescriptor<Empty, Int32Value> CHECK = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Empty.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setType(MethodDescriptor.MethodType.UNARY)
            .setSafe(true)
            .build();

    private static final int SERVING = 1;

    private GrpcHealthCheck() {}

    static boolean isServing(BlockingClient client) {
        return client.unary(CHECK, Empty.getDefaultInstance()).getValue() == SERVING;
    }
}
