package dev.store.server.kernel.grpc;

import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.auth.TlsIndicator;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-process channel to the node's gRPC services, for protocol adapters on any transport. Calls pass the same
 * authorization, limits and metrics as calls from the network. Open it after all services were added to the port.
 */
public final class LocalChannel implements AutoCloseable {
    private static final Metadata.Key<String> TRACE_PARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> TRACE_STATE =
            Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER);

    private final Server services;
    private final ManagedChannel channel;
    private final Authorizer authorizer;

    /**
     * The remote end of a client's connection.
     *
     * @param address the client's IP address
     * @param certificateName the name in its verified certificate; null if it presented none
     * @param encrypted whether the connection uses TLS
     */
    public record Peer(String address, @Nullable String certificateName, boolean encrypted) {}

    /**
     * The client request on whose behalf an adapter calls.
     *
     * @param peer the client's connection
     * @param credential the value of an {@code authorization} header; null if there is none
     * @param via the interface name, for the audit log and for the records that the request writes
     * @param route the operation in the adapter's protocol; it must not contain secrets
     * @param work the class of that operation
     * @param traceParent the W3C trace parent header, if any
     * @param traceState the W3C trace state header, if any
     */
    public record Client(
            Peer peer,
            @Nullable String credential,
            String via,
            String route,
            WorkClass work,
            @Nullable String traceParent,
            @Nullable String traceState) {
        /** Omits the credential. */
        @Override
        public String toString() {
            return via + " " + route + " from " + peer.address();
        }
    }

    /** Starts an in-process server with the port's services, and connects to it. */
    public LocalChannel(GrpcPort grpc) throws IOException {
        authorizer = grpc.authorizer();
        String name = "local-" + UUID.randomUUID();
        services = grpc.startInProcess(name);
        channel = InProcessChannelBuilder.forName(name).disableRetry().build();
    }

    /** Returns a channel whose calls are authenticated as the client. */
    public Channel as(Client client) {
        Metadata headers = origin(client);
        putIfPresent(headers, Authorizer.AUTHORIZATION, client.credential());
        putIfPresent(headers, TRACE_PARENT, client.traceParent());
        putIfPresent(headers, TRACE_STATE, client.traceState());
        putIfPresent(headers, TlsIndicator.HEADER, client.peer().encrypted() ? "true" : null);
        putIfPresent(headers, ClientCertificateFilter.HEADER, client.peer().certificateName());
        return withHeaders(headers);
    }

    /** Returns a channel whose calls carry the client's address, interface and route, but no credential. */
    public Channel unauthenticated(Client client) {
        return withHeaders(origin(client));
    }

    /**
     * Authenticates the client and checks its permissions, for an operation that makes no gRPC call.
     *
     * @param transport the transport's name, such as {@code http}
     * @param check throws if the request is denied
     */
    public CompletableFuture<Caller> authorize(
            Client client, String transport, BiConsumer<PermissionSet, Caller> check) {
        Metadata credential = new Metadata();
        putIfPresent(credential, Authorizer.AUTHORIZATION, client.credential());
        return authorizer.authorize(
                credential,
                client.peer().certificateName(),
                Caller.anonymous(client.peer().address(), transport).through(client.via(), client.route()),
                client.route(),
                check);
    }

    private Channel withHeaders(Metadata headers) {
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Metadata origin(Client client) {
        Metadata headers = new Metadata();
        headers.put(GrpcPort.CLIENT_ADDRESS, client.peer().address());
        headers.put(GrpcPort.INTERFACE, client.via());
        headers.put(GrpcPort.ROUTE, client.route());
        putIfPresent(
                headers,
                GrpcPort.VITAL_WORK,
                client.work().isVital() ? client.work().name() : null);
        return headers;
    }

    private static void putIfPresent(Metadata headers, Metadata.Key<String> key, @Nullable String value) {
        if (value != null) {
            headers.put(key, value);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        services.shutdownNow();
    }
}
