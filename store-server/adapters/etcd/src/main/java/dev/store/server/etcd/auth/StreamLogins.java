package dev.store.server.etcd.auth;

import dev.store.server.etcd.v3.ElectionGrpc;
import dev.store.server.etcd.v3.LockGrpc;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.keys.accounts.LoginRenewal;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Renews the login token of a long-running etcd call while the call is open, so that the token does not expire during
 * the call. Such calls are streams, and waits for a lock or an election.
 *
 * <p>If the token is revoked nevertheless, the stream is closed with {@code UNAVAILABLE}, because etcd's Go client
 * abandons its watches after {@code UNAUTHENTICATED}. The client then logs in and resumes, or learns that its password
 * is no longer valid.
 */
public final class StreamLogins implements ServerInterceptor {
    private final LoginRenewal renewal;

    public StreamLogins(LoginRenewal renewal) {
        this.renewal = renewal;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String token = isLong(call.getMethodDescriptor()) ? Authorizer.token(headers) : null;
        if (token == null) {
            return next.startCall(call, headers);
        }
        ServerCall.Listener<Q> listener = next.startCall(new ResumableCall<>(call), headers);
        return new RenewingListener<>(listener, renewal.hold(token));
    }

    private static boolean isLong(MethodDescriptor<?, ?> method) {
        return method.getType() != MethodDescriptor.MethodType.UNARY
                || LockGrpc.SERVICE_NAME.equals(method.getServiceName())
                || ElectionGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    private static final class ResumableCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        /**
         * Whether the call has sent a response, which shows that its token was valid. If the token was never valid, the
         * call must get the error on which clients give up, or its client would retry forever.
         */
        private volatile boolean served;

        ResumableCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A message) {
            served = true;
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            boolean resumable = served && status.getCode() == Status.Code.UNAUTHENTICATED;
            super.close(resumable ? Status.UNAVAILABLE.withDescription(status.getDescription()) : status, trailers);
        }
    }

    /** Stops the renewal when the call closes. gRPC calls exactly one of {@code onCancel} and {@code onComplete}. */
    private static final class RenewingListener<Q>
            extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final Runnable release;

        RenewingListener(ServerCall.Listener<Q> listener, Runnable release) {
            super(listener);
            this.release = release;
        }

        @Override
        public void onCancel() {
            release.run();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            release.run();
            super.onComplete();
        }
    }
}
