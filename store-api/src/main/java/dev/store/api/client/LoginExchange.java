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
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final LoginRequest request;
    private volatile @Nullable Scope scope;

    LoginExchange(String user, String password) {
        this.request =
                LoginRequest.newBuilder().setUser(user).setPassword(password).build();
    }

    /** Sets the client's connections. They are created after this object, because they use it to authenticate. */
    void over(Scope connections) {
        scope = connections.with(connections.settings.withTimeout(PATIENCE));
    }

    @Override
    public CompletableFuture<LoginResponse> get() {
        Scope connections = scope;
        if (connections == null) {
            throw new IllegalStateException("login: before the client was built");
        }
        return new Call<LoginRequest, LoginResponse, LoginResponse>(
                connections, AccessGrpc.getLoginMethod(), Retry.READ) {
            @Override
            LoginRequest request(@Nullable OperationId operation) {
                return request;
            }

            @Override
            LoginResponse answer(LoginResponse response) {
                return response;
            }
        }.start();
    }
}
