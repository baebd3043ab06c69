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
 * Who there is, and what each may do. Thread-safe.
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

    /** Made by {@link dev.store.api.client.StoreClient#access}. */
    @Internal
    public AccessClient(Calls calls) {
        this.calls = calls;
    }

    /**
     * Exchanges a password for a token that lives for 12 hours. A client that is to log in by itself is built with
     * {@link dev.store.api.client.StoreClientBuilder#login}.
     */
    public CompletableFuture<LoginToken> login(String user, String password) {
        return login(user, password, Duration.ZERO);
    }

    /** The same for a token that lives from 1 minute to 30 days. */
    public CompletableFuture<LoginToken> login(String user, String password, Duration life) {
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(user)
                .setPassword(password)
                .setTtlMs(life.toMillis())
                .build();
        return calls.repeatable(AccessGrpc.getLoginMethod(), request, LoginResponse::getHeader)
                .thenApply(LoginToken::of);
    }

    /** Gives a user another password, for whoever knows the present one, and ends all its logins. */
    public CompletableFuture<Void> changePassword(String user, String password, String next) {
        ChangePasswordRequest request = ChangePasswordRequest.newBuilder()
                .setUser(user)
                .setPassword(password)
                .setNewPassword(next)
                .build();
        return calls.once(AccessGrpc.getChangePasswordMethod(), request, ChangePasswordResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Ends the token that this client uses, if it came from a login. */
    public CompletableFuture<Void> logout() {
        return calls.once(AccessGrpc.getLogoutMethod(), LogoutRequest.getDefaultInstance(), LogoutResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Who makes the calls of this client, and what it may do. */
    public CompletableFuture<Caller> whoAmI() {
        return calls.repeatable(
                        AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), WhoAmIResponse::getHeader)
                .thenApply(Caller::of);
    }

    /** Whether somebody may do something, and by which grants. */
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

    /** Tokens of services. */
    public ServiceTokens tokens() {
        return new ServiceTokens(calls);
    }

    /** Namespaces, and how much each may have. */
    public Namespaces namespaces() {
        return new Namespaces(calls);
    }

    /** Whether rights hold, and what was or would have been refused. */
    public CompletableFuture<Status> status() {
        return calls.repeatable(
                        AccessGrpc.getAccessStatusMethod(),
                        AccessStatusRequest.getDefaultInstance(),
                        AccessStatusResponse::getHeader)
                .thenApply(Status::of);
    }

    /**
     * Has rights hold, be observed only, or neither; answers the revision from which that is so. Fails with LAST_ADMINISTRATOR if
     * nobody could change it back.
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
