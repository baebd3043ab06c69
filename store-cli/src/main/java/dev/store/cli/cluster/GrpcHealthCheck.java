package dev.store.cli.cluster;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Method;

/** Calls the standard gRPC health check (grpc.health.v1), which requires no permission. */
final class GrpcHealthCheck {
    /**
     * Parses the response's first field, an enum, as the integer that it is on the wire. gRPC's own classes for these
     * messages are not on the CLI's class path.
     */
    private static final Method<Empty, Int32Value> CHECK =
            new Method<>("/grpc.health.v1.Health/Check", Int32Value.parser(), Method.Effect.READ);

    private static final int SERVING = 1;

    private GrpcHealthCheck() {}

    static boolean isServing(BlockingClient client) {
        return client.unary(CHECK, Empty.getDefaultInstance()).getValue() == SERVING;
    }
}
