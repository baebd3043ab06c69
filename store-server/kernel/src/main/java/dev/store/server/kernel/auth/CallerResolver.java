package dev.store.server.kernel.auth;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.raft.Caller;
import dev.store.server.kernel.tracing.TracingInterceptor;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Caller} for calls of one method. The connection and headers supply the identity and address, and
 * the request supplies the namespace and operation id.
 *
 * @param via the interface that the method belongs to
 * @param namespace the request field that names a namespace; null if there is none
 * @param operation the request field that holds an operation id; null if there is none
 */
public record CallerResolver(
        String via,
        @Nullable FieldDescriptor namespace,
        @Nullable FieldDescriptor operation) {
    /** The address of the client on whose behalf a protocol adapter calls. It is trusted only within this process. */
    public static final Metadata.Key<String> CLIENT_ADDRESS =
            Metadata.Key.of("store-for", Metadata.ASCII_STRING_MARSHALLER);

    /** The interface of the protocol adapter that makes a call. Like {@link #CLIENT_ADDRESS}, it is trusted only within this process. */
    public static final Metadata.Key<String> INTERFACE =
            Metadata.Key.of("store-interface", Metadata.ASCII_STRING_MARSHALLER);

    /** The method and path of the HTTP request behind a call. It is trusted only within this process. */
    public static final Metadata.Key<String> ROUTE = Metadata.Key.of("store-route", Metadata.ASCII_STRING_MARSHALLER);

    private static final Attributes.Key<Authorizer> AUTHORIZER = Attributes.Key.create("store-gate");
    private static final Attributes.Key<String> ADDRESS = Attributes.Key.create("store-address");

    public static CallerResolver of(MethodDescriptor<? extends Message, ?> method, String via) {
        Descriptor request = MessageTypes.request(method);
        return new CallerResolver(via, request.findFieldByName("namespace"), request.findFieldByName("operation"));
    }

    /** Returns the authorizer of a call. If the transport has none, the call is denied. */
    public static Authorizer authorizer(ServerCall<?, ?> call) {
        Authorizer authorizer = call.getAttributes().get(AUTHORIZER);
        if (authorizer == null) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    "this listener has no authorizer and serves no requests (expected: a call to the client port)");
        }
        return authorizer;
    }

    /**
     * An authenticated caller.
     *
     * @param expiresAtMs when the credential expires, see {@link Identity}
     */
    public record Authenticated(Caller caller, long expiresAtMs) {}

    /** Authenticates the caller before any request is read. Fails if the credential is not valid. */
    public Authenticated of(Authorizer authorizer, ServerCall<?, ?> call, Metadata headers) {
        Caller caller = anonymous(call, headers);
        Identity identity = authorizer.authenticate(
                headers,
                certificate(call, headers),
                caller,
                call.getMethodDescriptor().getFullMethodName());
        return new Authenticated(identity.of(caller), identity.expiresAtMs());
    }

    /** The caller's encoded {@link ClientCertificate}; null if there is none. */
    private static @Nullable String certificate(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        return transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress
                ? headers.get(ClientCertificateFilter.HEADER)
                : transport.get(ClientCertificateFilter.KEY);
    }

    /** The caller before authentication. */
    Caller anonymous(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        Caller caller = Caller.anonymous(address(call, headers), via).tracedBy(TracingInterceptor.span(transport));
        if (!(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress)) {
            return caller;
        }
        return caller.through(
                Objects.requireNonNullElse(headers.get(INTERFACE), via),
                Objects.requireNonNullElse(headers.get(ROUTE), ""));
    }

    /** The anonymous caller of a login call, whose credential is ignored. */
    Authenticated withoutCredential(ServerCall<?, ?> call, Metadata headers) {
        return new Authenticated(anonymous(call, headers), 0);
    }

    private static String address(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        String known = transport.get(ADDRESS);
        SocketAddress remote = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InProcessSocketAddress) {
            known = headers.get(CLIENT_ADDRESS);
        }
        return known == null ? literal(remote) : withoutZone(known);
    }

    /** The caller of one request. Fails if the request names an invalid namespace. */
    public Caller of(Caller connected, Message request) {
        Caller caller = namespace == null ? connected : connected.in((String) request.getField(namespace));
        return operation == null || !request.hasField(operation)
                ? caller
                : caller.with((OperationId) request.getField(operation));
    }

    /**
     * The namespace that a request names, not yet validated; null if it names none. A request of a stream names it one level down,
     * in the message that starts a watch or a subscription.
     */
    @Nullable
    String namespaceOf(Message request) {
        if (namespace != null) {
            return (String) request.getField(namespace);
        }
        for (OneofDescriptor choice : request.getDescriptorForType().getOneofs()) {
            FieldDescriptor chosen = request.getOneofFieldDescriptor(choice);
            if (chosen != null && request.getField(chosen) instanceof Message inner) {
                FieldDescriptor nested = inner.getDescriptorForType().findFieldByName("namespace");
                if (nested != null) {
                    return (String) inner.getField(nested);
                }
            }
        }
        return null;
    }

    /** The IP address of the remote end of a connection; empty if it has none. */
    private static String literal(@Nullable SocketAddress remote) {
        if (remote instanceof InetSocketAddress inet && inet.getAddress() != null) {
            return withoutZone(inet.getAddress().getHostAddress());
        }
        return "";
    }

    /** Strips the zone of an IPv6 address, which only names a network interface of this machine. */
    private static String withoutZone(String literal) {
        int zone = literal.indexOf('%');
        return zone < 0 ? literal : literal.substring(0, zone);
    }

    /** Attaches the client's address and the authorizer to a connection, for all its calls. */
    public static final class TransportFilter extends ServerTransportFilter {
        private final Authorizer authorizer;

        public TransportFilter(Authorizer authorizer) {
            this.authorizer = authorizer;
        }

        @Override
        public Attributes transportReady(Attributes transport) {
            return transport.toBuilder()
                    .set(AUTHORIZER, authorizer)
                    .set(ADDRESS, literal(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
                    .build();
        }
    }
}
