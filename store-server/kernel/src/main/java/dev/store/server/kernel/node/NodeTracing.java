package dev.store.server.kernel.node;

import dev.store.raft.Replica;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.tracing.Tracing;
import org.jspecify.annotations.Nullable;

/** Sets up tracing for a node, if its settings enable it. Otherwise no OpenTelemetry class is loaded. */
public final class NodeTracing implements AutoCloseable {
    private final @Nullable Tracing tracing;

    public NodeTracing(ServerSettings settings, String version) {
        tracing = settings.tracing()
                .endpoint()
                .map(endpoint -> new Tracing(
                        endpoint, settings.tracing(), settings.node().name(), version))
                .orElse(null);
    }

    /** Enables tracing for writes, HTTP routes, and the gRPC services that are added after this call. */
    public void install(GrpcPort grpc, HttpPort http, Replica replica) {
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
