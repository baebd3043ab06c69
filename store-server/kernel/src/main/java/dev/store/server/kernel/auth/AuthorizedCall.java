package dev.store.server.kernel.auth;

import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.ScopedKey;
import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call under authorization. The {@link Authorizer} checks the caller when the call starts, each request against the {@link MethodPermission},
 * and each response with the {@link ResponseCheck}. Before it denies a request, this member catches up with the leader, in case
 * the permission was granted a moment ago; the call waits meanwhile.
 */
public final class AuthorizedCall<Q extends Message, A> extends ServerCall.Listener<Q> {
    private static final Metadata NONE = new Metadata();

    private final Authorizer authorizer;
    private final MethodPermission<? super Q> permission;
    private final CallerResolver callers;
    private final ResponseCheck responses;
    private final ResponseSide responseSide;

    /** The request headers. They are dropped once the caller is authenticated. */
    private volatile Metadata headers;

    private volatile ServerCall.@Nullable Listener<Q> served;
    private volatile @Nullable CallerState callerState;

    /**
     * Events that arrive while the call waits for this member to catch up, or while the queue is being drained; null
     * otherwise. Only an event handler sets it, so the next event always sees it. Modified under the lock of this
     * object.
     */
    private volatile @Nullable Queue<Runnable> queuedEvents;

    /** Whether the call is waiting for this member to catch up. Guarded by this. */
    private boolean waits;

    /** The request of a single-request call. It is checked again when permissions change between responses. */
    private volatile @Nullable Q singleRequest;

    /** Whether responses contain stored data. Assumed until a request says otherwise. */
    private volatile boolean returnsData = true;

    /** The namespace that the latest request named, not validated. */
    private volatile String namespace = ScopedKey.DEFAULT_NAMESPACE;

    /** The permissions with which the latest request was admitted; null if access control was off. */
    private volatile @Nullable PermissionSet admittedWith;

    /** Whether {@code observe} mode has reported a denial of this call. Its responses are then not reported as well. */
    private volatile boolean reported;

    private record CallerState(Caller caller, Reauthorizer reauthorizer) {}

    /** An authorization check for one step of the call. It throws to deny the step. */
    private interface Check<T> {
        /**
         * Runs the check.
         *
         * @param last whether this member has caught up, so that a denial is final
         */
        T passed(boolean last);
    }

    private AuthorizedCall(Authorizer authorizer, AuthorizedMethod<Q> method, ServerCall<Q, A> call, Metadata headers) {
        this.authorizer = authorizer;
        this.permission = method.permission();
        this.callers = method.callers();
        this.responses = method.responses();
        this.headers = headers;
        this.responseSide = new ResponseSide(call);
    }

    /**
     * Starts a call.
     *
     * @param serve starts the service's handler for the authenticated caller
     */
    public static <Q extends Message, A> ServerCall.Listener<Q> start(
            Authorizer authorizer,
            AuthorizedMethod<Q> method,
            ServerCall<Q, A> call,
            Metadata headers,
            BiFunction<Caller, ServerCall<Q, A>, ServerCall.Listener<Q>> serve) {
        AuthorizedCall<Q, A> authorized = new AuthorizedCall<>(authorizer, method, call, headers);
        authorized.runIfAllowed(last -> authorized.authenticated(call), caller -> {
            authorized.headers = NONE;
            authorized.served = serve.apply(caller, authorized.responseSide);
        });
        return authorized;
    }

    /**
     * Authenticates the caller. A stream can stay open without sending a request, so opening one already needs some
     * permission.
     */
    private Caller authenticated(ServerCall<Q, A> call) {
        CallerResolver.Authenticated found =
                permission.isLogin() ? callers.withoutCredential(call, headers) : callers.of(authorizer, call, headers);
        callerState =
                new CallerState(found.caller(), new Reauthorizer(authorizer, found, Authorizer.token(headers) != null));
        AccessTable table = authorizer.table();
        if (table.mode() != AccessMode.ACCESS_MODE_OFF && !hasOneRequest() && !permission.isPublic()) {
            try {
                Authorizer.granted(table, found.caller()).requireAny();
            } catch (StoreException e) {
                deny(table, e);
            }
        }
        return found.caller();
    }

    private boolean hasOneRequest() {
        return responseSide.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /**
     * Runs an action if a check passes. After a first denial, this member catches up with the leader and repeats the
     * check. Events that arrive meanwhile are queued.
     */
    private <T> void runIfAllowed(Check<T> check, Consumer<T> then) {
        T passed;
        try {
            passed = check.passed(false);
        } catch (StoreException e) {
            if (!isDenial(e)) {
                throw e;
            }
            synchronized (this) {
                waits = true;
                queuedEvents = queuedEvents == null ? new ArrayDeque<>() : queuedEvents;
            }
            // The call resumes on a thread that lacks its gRPC context, including its deadline.
            Context context = Context.current();
            var _ = authorizer
                    .catchUp()
                    .whenComplete((done, failure) -> context.run(() -> {
                        guarded(() -> then.accept(caughtUp(check, failure)));
                        synchronized (this) {
                            waits = false;
                        }
                        drainQueue();
                    }));
            return;
        }
        then.accept(passed);
    }

    /**
     * Repeats the check. If catching up failed, a denial may be wrong, so that failure is returned and the client can
     * try another member.
     */
    private static <T> T caughtUp(Check<T> check, @Nullable Throwable failure) {
        try {
            return check.passed(true);
        } catch (StoreException e) {
            if (failure != null && isDenial(e)) {
                throw GrpcErrors.toGrpc(failure);
            }
            throw e;
        }
    }

    static boolean isDenial(StoreException e) {
        return e.code() == ErrorCode.PERMISSION_DENIED || e.code() == ErrorCode.UNAUTHENTICATED;
    }

    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            responseSide.end(GrpcErrors.toGrpc(e));
        }
    }

    private void drainQueue() {
        while (true) {
            Runnable next;
            synchronized (this) {
                Queue<Runnable> waiting = queuedEvents;
                if (waits || waiting == null) {
                    return;
                }
                next = waiting.poll();
                if (next == null) {
                    queuedEvents = null;
                    return;
                }
            }
            guarded(next);
        }
    }

    private void inOrder(Runnable event) {
        if (queuedEvents != null) {
            synchronized (this) {
                Queue<Runnable> waiting = queuedEvents;
                if (waiting != null) {
                    waiting.add(event);
                    return;
                }
            }
        }
        event.run();
    }

    @Override
    public void onMessage(Q request) {
        inOrder(() -> runIfAllowed(last -> admitted(request, last), this::pass));
    }

    /** Returns the request if the caller may make it. */
    private Q admitted(Q request, boolean last) {
        String named = callers.namespaceOf(request);
        if (named != null) {
            namespace = named.isEmpty() ? ScopedKey.DEFAULT_NAMESPACE : named;
        }
        CallerState by = callerState;
        AccessTable table = authorizer.table();
        if (by == null || table.mode() == AccessMode.ACCESS_MODE_OFF || responseSide.isOver()) {
            return request;
        }
        PermissionSet permissions = Authorizer.granted(table, by.caller);
        admittedWith = permissions;
        try {
            by.reauthorizer.requireValidCredential();
            require(permissions, by.caller, request);
        } catch (StoreException e) {
            boolean enforced = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
            if (enforced && last && permission.deniesPerRequest() && e.code() == ErrorCode.PERMISSION_DENIED) {
                // The service rejects this request inside the stream, which stays open.
                authorizer.reportDenial(caller(), method(), e, true);
            } else {
                deny(table, e);
            }
        }
        return request;
    }

    private void require(PermissionSet permissions, Caller caller, Q request) {
        Authorizer.check(permission, permissions, callers.of(caller, request), request);
    }

    /** Throws the failure, unless it is a denial in {@code observe} mode. */
    private void deny(AccessTable table, StoreException failure) {
        if (!isDenial(failure)) {
            throw failure;
        }
        authorizer.deny(table, caller(), method(), failure);
        reported = true;
    }

    /** The caller as a denial reports it. */
    private Caller caller() {
        CallerState by = callerState;
        Caller caller = by == null ? callers.anonymous(responseSide, headers) : by.caller;
        try {
            return caller.in(namespace);
        } catch (StoreException invalidNamespace) {
            return caller;
        }
    }

    private void pass(Q request) {
        returnsData = permission.reads().test(request);
        if (hasOneRequest()) {
            singleRequest = request;
        }
        dispatch(listener -> listener.onMessage(request));
    }

    @Override
    public void onHalfClose() {
        inOrder(() -> dispatch(ServerCall.Listener::onHalfClose));
    }

    @Override
    public void onReady() {
        inOrder(() -> dispatch(ServerCall.Listener::onReady));
    }

    @Override
    public void onCancel() {
        inOrder(() -> dispatch(ServerCall.Listener::onCancel));
    }

    @Override
    public void onComplete() {
        inOrder(() -> dispatch(ServerCall.Listener::onComplete));
    }

    private void dispatch(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> listener = served;
        if (listener != null && !responseSide.isOver()) {
            event.accept(listener);
        }
    }

    private String method() {
        return responseSide.getMethodDescriptor().getFullMethodName();
    }

    /** Fails if the caller may not receive a response. Permissions are read after its data, so they are at least as new. */
    private void checkResponse(A response) {
        CallerState by = callerState;
        AccessTable table = authorizer.table();
        if (by == null
                || table.mode() == AccessMode.ACCESS_MODE_OFF
                || (reported && table.mode() == AccessMode.ACCESS_MODE_OBSERVE)) {
            return;
        }
        // A write that has been applied is acknowledged even if its permission was revoked meanwhile.
        PermissionSet permissions = returnsData ? Authorizer.granted(table, by.caller) : admittedWith;
        if (permissions == null) {
            return;
        }
        try {
            if (returnsData) {
                Q request = singleRequest;
                by.reauthorizer.reauthorize(
                        table, request == null ? null : () -> require(permissions, by.caller, request));
            }
            responses.check(response, permissions, namespace);
        } catch (StoreException e) {
            deny(table, e);
        }
    }

    /** The response side of the call. */
    private final class ResponseSide extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        /** Whether the authorizer has closed the call. Nothing from the handler reaches the client after that. */
        private final AtomicBoolean over = new AtomicBoolean();

        ResponseSide(ServerCall<Q, A> call) {
            super(call);
        }

        boolean isOver() {
            return over.get();
        }

        @Override
        public void sendHeaders(Metadata headers) {
            unlessOver(() -> super.sendHeaders(headers));
        }

        @Override
        public void sendMessage(A message) {
            if (!isOver()) {
                try {
                    checkResponse(message);
                } catch (StoreException e) {
                    end(GrpcErrors.toGrpc(e));
                    return;
                }
            }
            unlessOver(() -> super.sendMessage(message));
        }

        /** The handler may respond while the authorizer is closing the call. */
        private void unlessOver(Runnable response) {
            if (isOver()) {
                return;
            }
            try {
                response.run();
            } catch (IllegalStateException e) {
                if (!isOver()) {
                    throw e;
                }
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isOver()) {
                observe(status, trailers);
                super.close(status, trailers);
            }
        }

        @Override
        public boolean isCancelled() {
            return isOver() || super.isCancelled();
        }

        /** Closes the call. The handler sees a cancellation. */
        void end(StatusRuntimeException reason) {
            if (!over.compareAndSet(false, true)) {
                return;
            }
            Metadata trailers = reason.getTrailers() == null ? new Metadata() : reason.getTrailers();
            observe(reason.getStatus(), trailers);
            super.close(reason.getStatus(), trailers);
            ServerCall.Listener<Q> listener = served;
            if (listener != null) {
                listener.onCancel();
            }
        }

        /** Reports every denial that closes the call, including one from the apply thread. */
        private void observe(Status status, Metadata trailers) {
            if (status.getCode() == Status.Code.PERMISSION_DENIED || status.getCode() == Status.Code.UNAUTHENTICATED) {
                authorizer.reportDenial(caller(), method(), GrpcErrors.fromStatus(status, trailers, null), true);
            }
        }
    }
}
