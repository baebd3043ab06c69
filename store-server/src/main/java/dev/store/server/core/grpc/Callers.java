package dev.store.server.core.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.OperationId;
import dev.store.raft.Caller;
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
 * Tells who makes the calls of one method: the connection says who and from where, the request says about what.
 *
 * @param via interface that the method belongs to
 * @param namespace field of the requests that names a namespace; null if they have none
 * @param operation field of the requests that names an operation; null if they have none
 */
record Callers(
        String via,
        @Nullable FieldDescriptor namespace,
        @Nullable FieldDescriptor operation) {
    /** Where somebody calls from for whom a part of this process calls; believed of nobody else. */
    static final Metadata.Key<String> FOR = Metadata.Key.of("store-for", Metadata.ASCII_STRING_MARSHALLER);

    /** The interface of the protocol adapter that makes a call. Like {@link #FOR}, it is trusted only within this process. */
    static final Metadata.Key<String> INTERFACE = Metadata.Key.of("store-interface", Metadata.ASCII_STRING_MARSHALLER);

    /** The method and path of the HTTP request behind a call. It is trusted only within this process. */
    static final Metadata.Key<String> ROUTE = Metadata.Key.of("store-route", Metadata.ASCII_STRING_MARSHALLER);

    private static final Attributes.Key<Gate> GATE = Attributes.Key.create("store-gate");
    private static final Attributes.Key<String> ADDRESS = Attributes.Key.create("store-address");

    static Callers of(MethodDescriptor<? extends Message, ?> method, String via) {
        Descriptor request = MessageTypes.request(method);
        return new Callers(via, request.findFieldByName("namespace"), request.findFieldByName("operation"));
    }

    /** The authorizer of a call. A transport that has none serves nobody. */
    static Gate gate(ServerCall<?, ?> call) {
        Gate gate = call.getAttributes().get(GATE);
        if (gate == null) {
            throw new StoreException(
                    ErrorCode.PERMISSION_DENIED,
                    "this listener has no authorizer and serves no requests (expected: a call to the client port)");
        }
        return gate;
    }

    /**
     * Who makes a call.
     *
     * @param expiresAtMs when that is no longer proved, see {@link Identity}
     */
    record Proven(Caller caller, long expiresAtMs) {}

    /** Who makes a call, before any request; fails if it proves itself with what is not valid. */
    Proven of(Gate gate, ServerCall<?, ?> call, Metadata headers) {
        Caller caller = unknown(call, headers);
        Identity identity = gate.identify(
                headers,
                certificate(call, headers),
                caller,
                call.getMethodDescriptor().getFullMethodName());
        return new Proven(identity.of(caller), identity.expiresAtMs());
    }

    /** Whom the caller's certificate vouches for; null without one. */
    private static @Nullable String certificate(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        return transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress
                ? headers.get(CertificateName.HEADER)
                : transport.get(CertificateName.KEY);
    }

    /** Whoever makes a call without having proved who it is. */
    Caller unknown(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        Caller caller = Caller.anonymous(address(call, headers), via).tracedBy(TracingInterceptor.span(transport));
        if (!(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress)) {
            return caller;
        }
        return caller.through(
                Objects.requireNonNullElse(headers.get(INTERFACE), via),
                Objects.requireNonNullElse(headers.get(ROUTE), ""));
    }

    /** The same for a call that is made to prove who it is. */
    Proven unproven(ServerCall<?, ?> call, Metadata headers) {
        return new Proven(unknown(call, headers), 0);
    }

    private static String address(ServerCall<?, ?> call, Metadata headers) {
        Attributes transport = call.getAttributes();
        String known = transport.get(ADDRESS);
        SocketAddress remote = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InProcessSocketAddress) {
            known = headers.get(FOR);
        }
        return known == null ? literal(remote) : withoutZone(known);
    }

    /** The caller of a request; fails if it names no valid namespace. */
    Caller of(Caller connected, Message request) {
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

    /** The IP address of a connection's far end; empty if it has none. */
    private static String literal(@Nullable SocketAddress remote) {
        if (remote instanceof InetSocketAddress inet && inet.getAddress() != null) {
            return withoutZone(inet.getAddress().getHostAddress());
        }
        return "";
    }

    /** The zone of an address names a network card of this machine. */
    private static String withoutZone(String literal) {
        int zone = literal.indexOf('%');
        return zone < 0 ? literal : literal.substring(0, zone);
    }

    /** Notes for all calls of a connection where it comes from, and which gate they pass. */
    static final class Addresses extends ServerTransportFilter {
        private final Gate gate;

        Addresses(Gate gate) {
            this.gate = gate;
        }

        @Override
        public Attributes transportReady(Attributes transport) {
            return transport.toBuilder()
                    .set(GATE, gate)
                    .set(ADDRESS, literal(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
                    .build();
        }
    }
}
