package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that adds the client's bearer token to every call and stream. If a member rejects the token and a
 * newer one is available, it reports NOT_READY instead, so that the normal retry logic sends the call again.
 */
final class AuthInterceptor implements ClientInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String REPLACED = "replaced_credential";

    private final TokenSource tokenSource;

    AuthInterceptor(TokenSource tokenSource) {
        this.tokenSource = tokenSource;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        // A health check must not wait for a login.
        if (ReadinessProbe.isCheck(method)
                || method.getFullMethodName().equals(AccessGrpc.getLoginMethod().getFullMethodName())) {
            return next.newCall(method, options);
        }
        TokenCredentials sent = new TokenCredentials(options.getOption(RetryingCall.TOKEN));
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withCallCredentials(sent))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (status.getCode() == Status.Code.UNAUTHENTICATED && sent.canBeReplaced()) {
                                    closeAsReplaced(delegate(), "token");
                                } else {
                                    super.onClose(status, trailers);
                                }
                            }
                        },
                        headers);
            }
        };
    }

    /** The token that a new call would present; null if it is not available at once. */
    @Nullable
    String token() {
        CompletableFuture<String> current = new CompletableFuture<>();
        tokenSource.fetch(new TokenSource.Callback() {
            @Override
            public void token(String given) {
                current.complete(given);
            }

            @Override
            public void failed(StoreException why) {
                // The next call reports it.
            }
        });
        return current.getNow(null);
    }

    /** Closes a call with an error that has it repeated, because the client has replaced the refused credential. */
    static void closeAsReplaced(ClientCall.Listener<?> listener, String credential) {
        StatusRuntimeException again = GrpcErrors.toGrpc(new StoreException(
                ErrorCode.NOT_READY,
                credential + ": rejected; the client is obtaining a new one",
                Map.of(REPLACED, credential),
                null));
        Metadata details = again.getTrailers();
        listener.onClose(again.getStatus(), details == null ? new Metadata() : details);
    }

    /** Whether an error comes from {@link #closeAsReplaced}, and so says nothing about the member. */
    static boolean isReplaced(StoreException error) {
        return error.details().containsKey(REPLACED);
    }

    /** The credentials of one call, which remember the token that was sent. */
    private final class TokenCredentials extends CallCredentials {
        private final AtomicReference<@Nullable String> token;

        /** The token of an earlier attempt that may have been applied; null if there was none. */
        private final @Nullable String earlier;

        /** Creates credentials that keep the identity of the token in {@code shared}, if it holds one. */
        TokenCredentials(@Nullable AtomicReference<@Nullable String> shared) {
            token = shared == null ? new AtomicReference<@Nullable String>() : shared;
            earlier = token.get();
        }

        @Override
        public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
            tokenSource.fetch(new TokenSource.Callback() {
                @Override
                public void token(String newest) {
                    String given = earlier == null || tokenSource.keepsIdentity(earlier, newest) ? newest : earlier;
                    token.set(given);
                    Metadata headers = new Metadata();
                    headers.put(AUTHORIZATION, "Bearer " + given);
                    applier.apply(headers);
                }

                @Override
                public void failed(StoreException why) {
                    applier.fail(Status.fromCode(why.code().grpcCode())
                            .withDescription(why.getMessage())
                            .withCause(why));
                }
            });
        }

        private boolean canBeReplaced() {
            String refused = token.get();
            return refused != null
                    && tokenSource.canReplace(refused)
                    && (earlier == null || tokenSource.keepsIdentity(earlier, AuthInterceptor.this.token()));
        }
    }
}
