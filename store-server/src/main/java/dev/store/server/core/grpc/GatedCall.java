package dev.store.server.core.grpc;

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
 * A gRPC call under authorization. The {@link Gate} checks the caller when the call starts, each request against the {@link Rule},
 * and each response with the {@link ResponseCheck}. Before it denies a request, this member catches up with the leader, in case
 * the permission was granted a moment ago; the call waits meanwhile.
 */
final class GatedCall<Q extends Message, A> extends ServerCall.Listener<Q> {
    private static final Metadata NONE = new Metadata();

    private final Gate gate;
    private final Rule<? super Q> rule;
    private final Callers callers;
    private final ResponseCheck responses;
    private final Answers answers;

    /** The request headers. They are dropped once the caller is authenticated. */
    private volatile Metadata headers;

    private volatile ServerCall.@Nullable Listener<Q> served;
    private volatile @Nullable Asking asking;

    /**
     * Events that arrive while the call waits for this member to catch up, or while the queue is being drained; null
     * otherwise. Only an event handler sets it, so the next event always sees it. Modified under the lock of this
     * object.
     */
    private volatile @Nullable Queue<Runnable> later;

    /** Whether the call is waiting for this member to catch up. Guarded by this. */
    private boolean waits;

    /** The request of a single-request call. It is checked again when permissions change between responses. */
    private volatile @Nullable Q only;

    /** Whether responses contain stored data. Assumed until a request says otherwise. */
    private volatile boolean shows = true;

    /** The namespace that the latest request named, not validated. */
    private volatile String namespace = ScopedKey.DEFAULT_NAMESPACE;

    /** The permissions with which the latest request was admitted; null if access control was off. */
    private volatile @Nullable PermissionSet admittedWith;

    /** Whether {@code observe} mode has reported a denial of this call. Its responses are then not reported as well. */
    private volatile boolean reported;

    private record Asking(Caller caller, CallerStanding standing) {}

    /** An authorization check for one step of the call. It throws to deny the step. */
    private interface Check<T> {
        /**
         * @param last whether this member has caught up, so that a denial is final
         */
        T passed(boolean last);
    }

    private GatedCall(Gate gate, GatedMethod<Q> method, ServerCall<Q, A> call, Metadata headers) {
        this.gate = gate;
        this.rule = method.rule();
        this.callers = method.callers();
        this.responses = method.responses();
        this.headers = headers;
        this.answers = new Answers(call);
    }

    /**
     * Starts a call.
     *
     * @param serve starts the service's handler for the authenticated caller
     */
    static <Q extends Message, A> ServerCall.Listener<Q> start(
            Gate gate,
            GatedMethod<Q> method,
            ServerCall<Q, A> call,
            Metadata headers,
            BiFunction<Caller, ServerCall<Q, A>, ServerCall.Listener<Q>> serve) {
        GatedCall<Q, A> gated = new GatedCall<>(gate, method, call, headers);
        gated.judge(last -> gated.authenticated(call), caller -> {
            gated.headers = NONE;
            gated.served = serve.apply(caller, gated.answers);
        });
        return gated;
    }

    /**
     * Authenticates the caller. A stream can stay open without sending a request, so opening one already needs some
     * permission.
     */
    private Caller authenticated(ServerCall<Q, A> call) {
        Callers.Proven found = rule.proves() ? callers.unproven(call, headers) : callers.of(gate, call, headers);
        asking = new Asking(found.caller(), new CallerStanding(gate, found));
        AccessTable table = gate.table();
        if (table.mode() != AccessMode.ACCESS_MODE_OFF && !hasOneRequest() && !rule.isPublic()) {
            try {
                Gate.granted(table, found.caller()).requireAny();
            } catch (StoreException e) {
                deny(table, e);
            }
        }
        return found.caller();
    }

    private boolean hasOneRequest() {
        return answers.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /**
     * Runs an action if a check passes. After a first denial, this member catches up with the leader and repeats the
     * check. Events that arrive meanwhile are queued.
     */
    private <T> void judge(Check<T> check, Consumer<T> then) {
        T passed;
        try {
            passed = check.passed(false);
        } catch (StoreException e) {
            if (!isRefusal(e)) {
                throw e;
            }
            synchronized (this) {
                waits = true;
                later = later == null ? new ArrayDeque<>() : later;
            }
            // The call resumes on a thread that lacks its gRPC context, including its deadline.
            Context context = Context.current();
            var unused = gate.catchUp()
                    .whenComplete((done, failure) -> context.run(() -> {
                        guarded(() -> then.accept(caughtUp(check, failure)));
                        synchronized (this) {
                            waits = false;
                        }
                        goOn();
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
            if (failure != null && isRefusal(e)) {
                throw GrpcErrors.toGrpc(failure);
            }
            throw e;
        }
    }

    private static boolean isRefusal(StoreException e) {
        return e.code() == ErrorCode.PERMISSION_DENIED || e.code() == ErrorCode.UNAUTHENTICATED;
    }

    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            answers.end(GrpcErrors.toGrpc(e));
        }
    }

    private void goOn() {
        while (true) {
            Runnable next;
            synchronized (this) {
                Queue<Runnable> waiting = later;
                if (waits || waiting == null) {
                    return;
                }
                next = waiting.poll();
                if (next == null) {
                    later = null;
                    return;
                }
            }
            guarded(next);
        }
    }

    private void inOrder(Runnable event) {
        if (later != null) {
            synchronized (this) {
                Queue<Runnable> waiting = later;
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
        inOrder(() -> judge(last -> admitted(request, last), this::pass));
    }

    /** Returns the request if the caller may make it. */
    private Q admitted(Q request, boolean last) {
        String named = callers.namespaceOf(request);
        if (named != null) {
            namespace = named.isEmpty() ? ScopedKey.DEFAULT_NAMESPACE : named;
        }
        Asking by = asking;
        AccessTable table = gate.table();
        if (by == null || table.mode() == AccessMode.ACCESS_MODE_OFF || answers.isOver()) {
            return request;
        }
        PermissionSet rights = Gate.granted(table, by.caller);
        admittedWith = rights;
        try {
            by.standing.demandProof();
            demand(rights, by.caller, request);
        } catch (StoreException e) {
            boolean enforced = table.mode() == AccessMode.ACCESS_MODE_ENFORCE;
            if (enforced && last && rule.apart() && e.code() == ErrorCode.PERMISSION_DENIED) {
                // The service rejects this request inside the stream, which stays open.
                gate.reportDenial(caller(), method(), e, true);
            } else {
                deny(table, e);
            }
        }
        return request;
    }

    private void demand(PermissionSet rights, Caller caller, Q request) {
        Gate.check(rule, rights, callers.of(caller, request), request);
    }

    /** Throws the failure, unless it is a denial in {@code observe} mode. */
    private void deny(AccessTable table, StoreException failure) {
        if (!isRefusal(failure)) {
            throw failure;
        }
        gate.deny(table, caller(), method(), failure);
        reported = true;
    }

    /** The caller as a denial reports it. */
    private Caller caller() {
        Asking by = asking;
        Caller caller = by == null ? callers.unknown(answers, headers) : by.caller;
        try {
            return caller.in(namespace);
        } catch (StoreException invalidNamespace) {
            return caller;
        }
    }

    private void pass(Q request) {
        shows = rule.shows().test(request);
        if (hasOneRequest()) {
            only = request;
        }
        tell(listener -> listener.onMessage(request));
    }

    @Override
    public void onHalfClose() {
        inOrder(() -> tell(ServerCall.Listener::onHalfClose));
    }

    @Override
    public void onReady() {
        inOrder(() -> tell(ServerCall.Listener::onReady));
    }

    @Override
    public void onCancel() {
        inOrder(() -> tell(ServerCall.Listener::onCancel));
    }

    @Override
    public void onComplete() {
        inOrder(() -> tell(ServerCall.Listener::onComplete));
    }

    private void tell(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> listener = served;
        if (listener != null && !answers.isOver()) {
            event.accept(listener);
        }
    }

    private String method() {
        return answers.getMethodDescriptor().getFullMethodName();
    }

    /** Fails if the caller may not receive a response. Permissions are read after its data, so they are at least as new. */
    private void checkResponse(A response) {
        Asking by = asking;
        AccessTable table = gate.table();
        if (by == null
                || table.mode() == AccessMode.ACCESS_MODE_OFF
                || (reported && table.mode() == AccessMode.ACCESS_MODE_OBSERVE)) {
            return;
        }
        // A write that has been applied is acknowledged even if its permission was revoked meanwhile.
        PermissionSet rights = shows ? Gate.granted(table, by.caller) : admittedWith;
        if (rights == null) {
            return;
        }
        try {
            if (shows) {
                Q request = only;
                by.standing.demandAgain(table, request == null ? null : () -> demand(rights, by.caller, request));
            }
            responses.check(response, rights, namespace);
        } catch (StoreException e) {
            deny(table, e);
        }
    }

    /** The response side of the call. */
    private final class Answers extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        /** Whether the authorizer has closed the call. Nothing from the handler reaches the client after that. */
        private final AtomicBoolean over = new AtomicBoolean();

        Answers(ServerCall<Q, A> call) {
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
        private void unlessOver(Runnable answer) {
            if (isOver()) {
                return;
            }
            try {
                answer.run();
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
                gate.reportDenial(caller(), method(), GrpcErrors.fromStatus(status, trailers, null), true);
            }
        }
    }
}
