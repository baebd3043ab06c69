package dev.store.server.kernel.auth;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;

/** Tells whether the client of a call is connected with TLS. A port can serve TLS and plain text at the same time. */
public final class TlsIndicator {
    /** Set on the in-process calls that a protocol adapter makes for a TLS client. Ignored on calls from the network. */
    public static final Metadata.Key<String> HEADER = Metadata.Key.of("store-tls", Metadata.ASCII_STRING_MARSHALLER);

    /** Set on a connection that uses TLS. */
    static final Attributes.Key<Boolean> KEY = Attributes.Key.create("store-tls");

    private TlsIndicator() {}

    public static boolean isUsedBy(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        return transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress
                ? headers.containsKey(HEADER)
                : transport.get(KEY) != null;
    }
}
