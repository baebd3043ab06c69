package dev.store.server;

import dev.store.raft.Replica;
import dev.store.server.core.grpc.GrpcPort;
import dev.store.server.core.http.HttpPort;
import dev.store.server.core.tracing.Tracing;
import dev.store.server.settings.ServerSettings;
import org.jspecify.annotations.Nullable;

/** Sets up tracing for a node, if its settings enable it. Otherwise no OpenTelemetry class is loaded. */
final class NodeTracing implements AutoCloseable {
    private final @Nullable Tracing tracing;

    NodeTracing(ServerSettings settings) {
        tracing = settings.tracing()
                .endpoint()
                .map(endpoint -> new Tracing(
                        endpoint, settings.tracing(), settings.node().name(), Version.current()))
                .orElse(null);
    }

    /** Enables tracing for writes, HTTP routes, and the gRPC services that are added after this call. */
    void follow(GrpcPort grpc, HttpPort http, Replica replica) {
        if (tracing != null) {
            grpc.trace(tracing);
            http.decorate(tracing::of);
            replica.trace(tracing);
        }
    }

    @Override
    public void close() {
        if (tracing != null) {
            tracing.close();
        }
    }
}
