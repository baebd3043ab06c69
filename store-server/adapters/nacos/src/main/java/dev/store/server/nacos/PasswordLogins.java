package dev.store.server.nacos;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.raft.Caller;
import dev.store.server.keys.accounts.SharedLogins;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/** Exchanges passwords for tokens. A process logs in several times, and APISIX for each poll, so the clients of a user share a token. */
final class PasswordLogins {
    /** The token of a client whose login has failed while access control is not enforced. It stands for no credential. */
    static final String NO_TOKEN = "anonymous";

    /** Older clients log in only when this time is nearly over. A shared token is good for at least twice as long. */
    private static final Duration TOKEN_TTL = Duration.ofHours(5);

    /** Short, so that the client has a real token soon after its user is created. */
    private static final Duration NO_TOKEN_TTL = Duration.ofSeconds(30);

    private final Backend backend;
    private final SharedLogins logins;

    PasswordLogins(Backend backend, SharedLogins logins) {
        this.backend = backend;
        this.logins = logins;
    }

    /** Serves a login request. */
    CompletableFuture<ObjectNode> logIn(Caller caller, Fields request) {
        return token(caller, request).thenApply(token -> {
            if (!token.equals(NO_TOKEN)) {
                backend.authorizer().recordLogin(caller, "login", request.text("username"), null);
            }
            return Json.object()
                    .put("accessToken", token)
                    .put("tokenTtl", (token.equals(NO_TOKEN) ? NO_TOKEN_TTL : TOKEN_TTL).toSeconds())
                    .put("globalAdmin", false)
                    .put("username", request.text("username"));
        });
    }

    /** Completes with a token for the user and the password in a request. */
    CompletableFuture<String> token(Caller caller, Fields request) {
        String user = request.text("username");
        if (backend.authorizer().isAccessControlOff()
                && !backend.authorizer().table().users().containsKey(user)) {
            // Checking the password would cost a hash for each client, again and again.
            return CompletableFuture.completedFuture(NO_TOKEN);
        }
        return backend.hold(() -> logins.token(caller, user, request.text("password")))
                .exceptionally(failure -> {
                    StoreException error = Errors.of(failure);
                    boolean rejected =
                            error.code() == ErrorCode.UNAUTHENTICATED || error.code() == ErrorCode.LOGIN_SLOWED;
                    if (rejected && !backend.authorizer().isAccessControlOff()) {
                        backend.authorizer().recordLogin(caller, "login", user, error);
                    }
                    if (!rejected || backend.authorizer().table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
                        throw error;
                    }
                    return NO_TOKEN;
                });
    }
}
