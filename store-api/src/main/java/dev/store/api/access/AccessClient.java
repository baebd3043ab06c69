package dev.store.api.access;

import dev.store.api.Internal;
import dev.store.api.client.Calls;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessStatusRequest;
import dev.store.api.v1.AccessStatusResponse;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangePasswordResponse;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.LogoutRequest;
import dev.store.api.v1.LogoutResponse;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.SetAccessModeResponse;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The API for authentication and role-based access control (RBAC): users, roles, tokens and quotas. Thread-safe.
 *
 * <pre>{@code
 * AccessClient access = store.access();
 * access.roles().create("shop", Grant.of(Kind.KEYS, Action.READ, Action.WRITE).on(Keys.prefix("shop/"))).join();
 * access.users().create("alice", password, "shop").join();
 * access.check(Question.may(Action.WRITE, Kind.KEYS).on(Keys.of("shop/cart")).by("alice")).join().allowed();
 * }</pre>
 */
public final class AccessClient {
    private final Calls calls;

    /** Use {@link dev.store.api.client.StoreClient#access}. */
    @Internal
    public AccessClient(Calls calls) {
        this.calls = calls;
    }

    /**
     * Exchanges a password for a token that is valid for 12 hours. For a client that logs in automatically, use
     * {@link dev.store.api.client.StoreClientBuilder#login}.
     */
    public CompletableFuture<LoginToken> login(String user, String password) {
        return login(user, password, Duration.ZERO);
    }

    /** Exchanges a password for a token with the given lifetime, 1 minute to 30 days. */
    public CompletableFuture<LoginToken> login(String user, String password, Duration life) {
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(user)
                .setPassword(password)
                .setTtlMs(life.toMillis())
                .build();
        return calls.repeatable(AccessGrpc.getLoginMethod(), request, LoginResponse::getHeader)
                .thenApply(LoginToken::of);
    }

    /** Changes a user's password, given the current one, and revokes all of the user's login tokens. */
    public CompletableFuture<Void> changePassword(String user, String password, String next) {
        ChangePasswordRequest request = ChangePasswordRequest.newBuilder()
                .setUser(user)
                .setPassword(password)
                .setNewPassword(next)
                .build();
        return calls.once(AccessGrpc.getChangePasswordMethod(), request, ChangePasswordResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Revokes the token that this client uses, if it came from a login. */
    public CompletableFuture<Void> logout() {
        return calls.once(AccessGrpc.getLogoutMethod(), LogoutRequest.getDefaultInstance(), LogoutResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Returns the identity and permissions of this client. */
    public CompletableFuture<Caller> whoAmI() {
        return calls.repeatable(
                        AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), WhoAmIResponse::getHeader)
                .thenApply(Caller::of);
    }

    /** Checks whether a principal may perform an action, and returns the grants that allow it. */
    public CompletableFuture<Decision> check(Question question) {
        CheckAccessRequest.Builder request = CheckAccessRequest.newBuilder()
                .setPrincipal(question.principal())
                .setNamespace(calls.namespace())
                .setKind(question.kind().toProto())
                .setAction(question.action().toProto());
        question.names().ifPresent(names -> request.setNames(names.toProto()));
        return calls.repeatable(AccessGrpc.getCheckAccessMethod(), request.build(), CheckAccessResponse::getHeader)
                .thenApply(Decision::of);
    }

    /** Users. */
    public Users users() {
        return new Users(calls);
    }

    /** Roles. */
    public Roles roles() {
        return new Roles(calls);
    }

    /** Service tokens. */
    public ServiceTokens tokens() {
        return new ServiceTokens(calls);
    }

    /** Namespaces with their quotas and usage. */
    public Namespaces namespaces() {
        return new Namespaces(calls);
    }

    /** Returns the enforcement mode, and the number of requests that were denied or would have been. */
    public CompletableFuture<Status> status() {
        return calls.repeatable(
                        AccessGrpc.getAccessStatusMethod(),
                        AccessStatusRequest.getDefaultInstance(),
                        AccessStatusResponse::getHeader)
                .thenApply(Status::of);
    }

    /**
     * Sets the enforcement mode, and returns the revision at which it takes effect. Fails with LAST_ADMINISTRATOR if no
     * administrator would be able to change the mode back, and with SCHEMA_VIOLATED if enforcing would leave a traffic policy or
     * gateway in use that its publisher could not publish then.
     */
    public CompletableFuture<Long> mode(Mode mode) {
        return calls.once(
                        AccessGrpc.getSetAccessModeMethod(),
                        SetAccessModeRequest.newBuilder()
                                .setMode(mode.toProto())
                                .build(),
                        SetAccessModeResponse::getHeader)
                .thenApply(response -> response.getHeader().getRevision());
    }
}
