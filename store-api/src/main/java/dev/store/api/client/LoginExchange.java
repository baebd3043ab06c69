package dev.store.api.client;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.OperationId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the login request to a member, over the client's existing connections. */
final class LoginExchange implements Supplier<CompletableFuture<LoginResponse>> {
    /**
     * Password hashing is deliberately slow, and takes seconds on a busy member. Each call still has its own timeout.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LoginRequest request;
    private volatile @Nullable CallScope scope;

    LoginExchange(String user, String password) {
        this.request =
                LoginRequest.newBuilder().setUser(user).setPassword(password).build();
    }

    /** Sets the client's connections. They are created after this object, because they use it to authenticate. */
    void bind(CallScope connections) {
        scope = connections.with(connections.settings.withTimeout(TIMEOUT));
    }

    @Override
    public CompletableFuture<LoginResponse> get() {
        CallScope connections = scope;
        if (connections == null) {
            throw new IllegalStateException("login: before the client was built");
        }
        return new RetryingCall<LoginRequest, LoginResponse, LoginResponse>(
                connections, AccessGrpc.getLoginMethod(), RetryPolicy.READ) {
            @Override
            LoginRequest request(@Nullable OperationId operation) {
                return request;
            }

            @Override
            LoginResponse toResult(LoginResponse response) {
                return response;
            }
        }.start();
    }
}
