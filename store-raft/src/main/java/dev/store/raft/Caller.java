package dev.store.raft;

import dev.store.api.v1.OperationId;
import dev.store.raft.access.AuthClaims;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.TraceContext;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity and context of the client or internal job that makes a request. It is created where the request arrives,
 * and passed down explicitly. It is not kept in a thread local or in gRPC's context, because a request continues on
 * other threads.
 *
 * @param principal the name that this member authenticated; empty for an anonymous caller
 * @param credential the id of the revocable token that the caller authenticated with (see
 *     {@link dev.store.raft.access.Credential}); 0 for none
 * @param address the IP address of the client; empty if there is none, as for an internal job
 * @param via the interface that received the request, such as {@value #STORE}; empty for an internal job
 * @param namespace the validated name of the namespace that the request applies to
 * @param operation the idempotency key that makes a retried write take effect once; null if the caller gave none
 * @param trace the span of the request; null if it is not traced
 * @param claims mapped roles and expiry of the JWT or certificate that the caller authenticated with
 * @param route method and path of the HTTP request for which the call is made; empty for a gRPC client
 * @param gone whether the client has stopped waiting for the response, so that computations for it may stop
 */
public record Caller(
        String principal,
        long credential,
        String address,
        String via,
        String namespace,
        @Nullable OperationId operation,
        @Nullable TraceContext trace,
        AuthClaims claims,
        String route,
        BooleanSupplier gone) {
    /** The name of Store's native interface. */
    public static final String STORE = "store.v1";

    /** The name of the etcd interface, both gRPC and JSON. */
    public static final String ETCD = "etcd";

    /** The value of {@link #gone} for a caller that always waits. */
    public static final BooleanSupplier NEVER = () -> false;

    /** A caller that presented neither a JWT nor a certificate. */
    public Caller(
            String principal,
            long credential,
            String address,
            String via,
            String namespace,
            @Nullable OperationId operation,
            @Nullable TraceContext trace) {
        this(principal, credential, address, via, namespace, operation, trace, AuthClaims.NONE, "", NEVER);
    }

    /** Returns an unauthenticated caller in the default namespace. */
    public static Caller anonymous(String address, String via) {
        return new Caller("", 0, address, via, ScopedKey.DEFAULT_NAMESPACE, null, null);
    }

    /** Returns the caller for one of a member's internal jobs, such as {@code system:lease}. */
    public static Caller job(String name) {
        return new Caller("system:" + name, 0, "", "", ScopedKey.DEFAULT_NAMESPACE, null, null);
    }

    /**
     * Returns a copy in another namespace.
     *
     * @param name a valid namespace name, or empty for the default namespace; any other value throws
     */
    public Caller in(String name) {
        String valid = Requests.namespace(name);
        return valid.equals(namespace)
                ? this
                : new Caller(principal, credential, address, via, valid, operation, trace, claims, route, gone);
    }

    /** Returns a copy that is authenticated as a principal by the credential with the given id. */
    public Caller as(String name, long credentialId) {
        return as(name, credentialId, AuthClaims.NONE);
    }

    /** Returns a copy that is authenticated with a JWT or a certificate. */
    public Caller as(String name, long credentialId, AuthClaims other) {
        return new Caller(name, credentialId, address, via, namespace, operation, trace, other, route, gone);
    }

    /** Returns a copy for a call that a protocol adapter makes on behalf of an HTTP request. */
    public Caller through(String otherVia, String otherRoute) {
        return new Caller(
                principal, credential, address, otherVia, namespace, operation, trace, claims, otherRoute, gone);
    }

    /** Returns a copy that belongs to a trace span, or to none if the span is null. */
    public Caller tracedBy(@Nullable TraceContext span) {
        return Objects.equals(span, trace)
                ? this
                : new Caller(principal, credential, address, via, namespace, operation, span, claims, route, gone);
    }

    /** Returns a copy with another operation id. With null, a retried write may be applied twice. */
    public Caller with(@Nullable OperationId other) {
        return Objects.equals(other, operation)
                ? this
                : new Caller(principal, credential, address, via, namespace, other, trace, claims, route, gone);
    }

    /** Returns a copy that waits for its response until a condition holds. */
    public Caller until(BooleanSupplier cancelled) {
        return new Caller(principal, credential, address, via, namespace, operation, trace, claims, route, cancelled);
    }

    /** The interface name to store in records: empty for Store's native interface. */
    public String recordedVia() {
        return via.equals(STORE) ? "" : via;
    }

    /** The caller's identity, as sent to the leader with a membership change or a leadership transfer. */
    public Asker asker() {
        return Asker.newBuilder()
                .setPrincipal(principal)
                .setAddress(address)
                .setVia(via)
                .build();
    }

    /**
     * Starts a command on behalf of this caller. This is the only place that creates commands. Default values are
     * omitted, because every member writes each byte to its log. Throws if the operation id is invalid.
     */
    public Command.Builder command() {
        Command.Builder command = Command.newBuilder().setPrincipal(principal);
        if (!namespace.equals(ScopedKey.DEFAULT_NAMESPACE)) {
            command.setNamespace(namespace);
        }
        if (credential != 0) {
            command.setCredential(credential);
        }
        if (!claims.roles().isEmpty()) {
            command.addAllRoles(claims.roles());
        }
        if (operation != null) {
            Requests.operation(operation);
            command.setOperation(operation);
        }
        if (trace != null) {
            command.setTrace(trace);
        }
        return command;
    }
}
