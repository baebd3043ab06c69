package dev.store.bench.cluster;

import dev.store.bench.cluster.Cluster.Role;
import dev.store.bench.load.ClientCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.function.Function;

/** Asks a node for its role over gRPC. */
final class GrpcRoleProbe {
    private GrpcRoleProbe() {}

    /** Queries a node over a new connection. Returns {@code UNKNOWN} if the call fails. */
    static Role query(String endpoint, ClientCredentials credentials, Function<ManagedChannel, Role> statusCall) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(endpoint).directExecutor();
        credentials.apply(builder);
        ManagedChannel channel = builder.build();
        try {
            return statusCall.apply(channel);
        } catch (StatusRuntimeException e) {
            return Role.UNKNOWN;
        } finally {
            channel.shutdownNow();
        }
    }
}
