package dev.store.server.etcd;

import dev.store.api.error.StoreException;
import dev.store.server.etcd.protocol.EtcdErrors;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.BooleanSupplier;

/**
 * Intercepts every etcd call. It translates errors into etcd's format, and rejects a call that requires a leader while
 * none is known.
 */
public final class EtcdInterceptor implements ServerInterceptor {
    /**
     * The header of etcd's {@code WithRequireLeader}, with which a client asks to fail fast instead of waiting for a
     * leader.
     */
    public static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final BooleanSupplier leaderKnown;

    EtcdInterceptor(BooleanSupplier leaderKnown) {
        this.leaderKnown = leaderKnown;
    }

    static boolean requiresLeader(Metadata headers) {
        return "true".equals(headers.get(HAS_LEADER));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (requiresLeader(headers) && !leaderKnown.getAsBoolean()) {
            throw EtcdErrors.noLeader();
        }
        try {
            return new TranslatedListener<>(next.startCall(new TranslatedCall<>(call), headers));
        } catch (StoreException e) {
            throw EtcdErrors.of(e);
        }
    }

    private static final class TranslatedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        TranslatedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (status.isOk()) {
                super.close(status, trailers);
                return;
            }
            StatusRuntimeException translated = EtcdErrors.of(status, trailers);
            super.close(translated.getStatus(), new Metadata());
        }
    }

    private static final class TranslatedListener<Q>
            extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        TranslatedListener(ServerCall.Listener<Q> listener) {
            super(listener);
        }

        @Override
        public void onMessage(Q message) {
            translated(() -> super.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            translated(super::onHalfClose);
        }

        private static void translated(Runnable action) {
            try {
                action.run();
            } catch (StoreException e) {
                throw EtcdErrors.of(e);
            }
        }
    }
}
