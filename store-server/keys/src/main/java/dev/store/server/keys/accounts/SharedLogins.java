package dev.store.server.keys.accounts;

import dev.store.api.Limits;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.collections.BoundedMap;
import io.grpc.Context;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Lets an adapter's clients of the same user share one login token. etcd and Nacos have no logout, and their clients log in for
 * every command or stream. Storing a new token each time would soon evict the logins of running clients. Instead, all
 * clients that present a user's password to this member within an hour get the same token. {@link LoginRenewal} keeps
 * the token valid while it is in use. Thread-safe.
 *
 * <p>The password is checked every time. A new password has a new hash, and deletes the user's logins, so no earlier
 * token is handed out after it. The tokens are only in this member's memory; the log holds their hashes.
 */
public final class SharedLogins {
    private static final Duration REUSE = Duration.ofHours(1);
    private static final String ORIGIN_PREFIX = Caller.ETCD + " ";

    private final Logins logins;
    private final Replica replica;
    private final LongSupplier clockMs;

    /** By user. Guarded by itself. */
    private final Map<String, Current> current = BoundedMap.lru(Limits.USERS);

    private record Current(String passwordHash, long createdAtMs, CompletableFuture<Logins.Login> login) {}

    SharedLogins(Logins logins, Replica replica, LongSupplier clockMs) {
        this.logins = logins;
        this.replica = replica;
        this.clockMs = clockMs;
    }

    /** Whether the origin of a stored login is that of a shared one. */
    static boolean isShared(String origin) {
        return origin.startsWith(ORIGIN_PREFIX);
    }

    /** Checks a password, and returns a token of its user. */
    public CompletableFuture<String> token(Caller caller, String user, String password) {
        return CompletableFuture.completedFuture(caller.address())
                .thenCompose(address -> logins.verifyPassword(address, user, password))
                .thenCompose(hash -> login(caller, user, hash))
                .thenApply(Logins.Login::token);
    }

    private CompletableFuture<Logins.Login> login(Caller caller, String user, String passwordHash) {
        Current created = new Current(passwordHash, clockMs.getAsLong(), new CompletableFuture<>());
        synchronized (current) {
            Current known = current.get(user);
            if (known != null && isReusable(known, created)) {
                return known.login;
            }
            current.put(user, created);
        }
        // Other clients wait for this login too, so it must not depend on this caller's deadline.
        var _ = CompletableFuture.completedFuture(ORIGIN_PREFIX + caller.address())
                .thenComposeAsync(
                        origin -> logins.record(user, passwordHash, Logins.DEFAULT_LIFETIME.toMillis(), origin),
                        Context.ROOT::run)
                .whenComplete((login, failure) -> {
                    if (failure == null) {
                        created.login.complete(login);
                    } else {
                        created.login.completeExceptionally(failure);
                    }
                });
        return created.login;
    }

    private boolean isReusable(Current known, Current wanted) {
        if (!known.passwordHash.equals(wanted.passwordHash)
                || wanted.createdAtMs - known.createdAtMs >= REUSE.toMillis()) {
            return false;
        }
        if (!known.login.isDone()) {
            return true;
        }
        return !known.login.isCompletedExceptionally() && exists(known.login.join());
    }

    /**
     * A login that this member has not applied yet counts as existing: this member cannot have applied its deletion
     * either.
     */
    private boolean exists(Logins.Login login) {
        return replica.info().revision() < login.revision()
                || replica.access().credentials().find(Authorizer.hash(login.token())) != null;
    }
}
