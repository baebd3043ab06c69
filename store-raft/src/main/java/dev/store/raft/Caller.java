package dev.store.raft;

import dev.store.api.v1.OperationId;
import dev.store.raft.access.Proof;
import dev.store.raft.keyspace.Requests;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.TraceContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who asks. Made where a call comes in, and handed down as a value to all that is done for it: neither threads nor gRPC's
 * context keep it, as calls go on in other threads.
 *
 * @param principal who it is, as proven to this member; empty for anonymous
 * @param credential number of the token that proved it, if that can be revoked, see {@link
 *     dev.store.raft.access.Credential}; 0 for none
 * @param address IP address that the call comes from; empty if there is none, as for a job of a member
 * @param via interface that the call came through, such as {@value #STORE}; empty for a job of a member
 * @param namespace a valid name: what the call is about lies there
 * @param operation makes a change that is sent again take effect once; null if the caller named none
 * @param trace the span of the call; null if it is not traced
 * @param proof mapped roles and expiry of the JWT or certificate that the caller authenticated with
 * @param route method and path of the HTTP request for which the call is made; empty for a gRPC client
 */
public record Caller(
        String principal,
        long credential,
        String address,
        String via,
        String namespace,
        @Nullable OperationId operation,
        @Nullable TraceContext trace,
        Proof proof,
        String route) {
    /** Store's own interface. */
    public static final String STORE = "store.v1";

    /** etcd's interface, over gRPC and as JSON. */
    public static final String ETCD = "etcd";

    /** A caller that presented neither a JWT nor a certificate. */
    public Caller(
            String principal,
            long credential,
            String address,
            String via,
            String namespace,
            @Nullable OperationId operation,
            @Nullable TraceContext trace) {
        this(principal, credential, address, via, namespace, operation, trace, Proof.NONE, "");
    }

    /** Who calls from an address without saying more. */
    public static Caller anonymous(String address, String via) {
        return new Caller("", 0, address, via, ScopedKey.DEFAULT_NAMESPACE, null, null);
    }

    /** A member itself, for one of its jobs. */
    public static Caller job(String name) {
        return new Caller("system:" + name, 0, "", "", ScopedKey.DEFAULT_NAMESPACE, null, null);
    }

    /**
     * The same caller, in a namespace.
     *
     * @param name empty for the default one; anything but a name fails
     */
    public Caller in(String name) {
        String valid = Requests.namespace(name);
        return valid.equals(namespace)
                ? this
                : new Caller(principal, credential, address, via, valid, operation, trace, proof, route);
    }

    /** The same call, made by somebody who has proved who it is. */
    public Caller as(String name, long provedBy) {
        return as(name, provedBy, Proof.NONE);
    }

    /** The same call, made by a caller that authenticated with a JWT or a certificate. */
    public Caller as(String name, long provedBy, Proof other) {
        return new Caller(name, provedBy, address, via, namespace, operation, trace, other, route);
    }

    /** The same call, made by a protocol adapter for an HTTP request. */
    public Caller through(String otherVia, String otherRoute) {
        return new Caller(principal, credential, address, otherVia, namespace, operation, trace, proof, otherRoute);
    }

    /** The same call, as part of a span; null for none. */
    public Caller tracedBy(@Nullable TraceContext span) {
        return Objects.equals(span, trace)
                ? this
                : new Caller(principal, credential, address, via, namespace, operation, span, proof, route);
    }

    /** The same caller, with another change to be made once; null for one that may be made again. */
    public Caller with(@Nullable OperationId other) {
        return Objects.equals(other, operation)
                ? this
                : new Caller(principal, credential, address, via, namespace, other, trace, proof, route);
    }

    /** The interface as records name it: empty for Store's own. */
    public String recordedVia() {
        return via.equals(STORE) ? "" : via;
    }

    /** Who asks, as the leader is told with a change of members or of leadership. */
    public Asker asker() {
        return Asker.newBuilder()
                .setPrincipal(principal)
                .setAddress(address)
                .setVia(via)
                .build();
    }

    /**
     * Begins a command of this caller: the only place where one is begun. What is usual is left out, as each byte is written
     * by every member. Fails if the operation is none.
     */
    public Command.Builder command() {
        Command.Builder command = Command.newBuilder().setPrincipal(principal);
        if (!namespace.equals(ScopedKey.DEFAULT_NAMESPACE)) {
            command.setNamespace(namespace);
        }
        if (credential != 0) {
            command.setCredential(credential);
        }
        if (!proof.roles().isEmpty()) {
            command.addAllRoles(proof.roles());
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
