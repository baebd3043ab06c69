package dev.store.server.keys.accounts;

import dev.store.api.error.StoreException;
import dev.store.raft.Replica;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.access.Credentials;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.server.kernel.auth.Authorizer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the {@linkplain SharedLogins logins of etcd's clients} while they are in use, as etcd does. A login is in use if a recent call
 * presented it, or if an open call holds it: a watch can be idle for days. Each member renews the logins that it sees in use.
 *
 * <p>A renewal applies only if the record is unchanged, so it never restores a login that was deleted. Thread-safe.
 */
public final class LoginRenewal {
    /** How often {@link #renew} must be called. */
    public static final Duration INTERVAL = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(LoginRenewal.class);
    private static final long LIFE_MS = Logins.DEFAULT_LIFETIME.toMillis();

    /** Longer than the interval, so that a failed renewal is tried again. */
    private static final long RECENT_MS = 3 * INTERVAL.toMillis();

    private static final int LOGINS_PER_COMMAND = 100;

    private final Accounts accounts;
    private final Replica replica;
    private final LongSupplier clockMs;

    /** The number of open calls, by the id of their credential. */
    private final Map<Long, Integer> held = new ConcurrentHashMap<>();

    LoginRenewal(Accounts accounts, Replica replica, LongSupplier clockMs) {
        this.accounts = accounts;
        this.replica = replica;
        this.clockMs = clockMs;
    }

    /** Counts a token as in use until the returned action runs, which must happen exactly once. */
    public Runnable hold(String token) {
        long id = Credential.id(Authorizer.hash(token));
        held.merge(id, 1, Integer::sum);
        return () -> held.computeIfPresent(id, (key, calls) -> calls == 1 ? null : calls - 1);
    }

    /** Renews the logins in use that have less than half of their lifetime left. A failure is logged, not returned. */
    public CompletableFuture<?> renew() {
        long nowMs = clockMs.getAsLong();
        return CompletableFuture.completedFuture(nowMs)
                .thenApply(this::expiringInUse)
                .thenCompose(this::onlyShared)
                .thenCompose(due -> extend(due, nowMs))
                .exceptionally(failure -> {
                    LOG.warn(
                            "could not renew logins; trying again in {} minutes: {}",
                            INTERVAL.toMinutes(),
                            failure.toString());
                    return null;
                });
    }

    private List<Credential> expiringInUse(long nowMs) {
        Credentials credentials;
        try {
            credentials = replica.access().credentials();
        } catch (StoreException noKeyspaceYet) {
            // A member that is being added has served no client.
            return List.of();
        }
        for (long id : held.keySet()) {
            Credential credential = credentials.get(id);
            if (credential != null) {
                // Records the use, which also protects the login from eviction.
                credentials.isValid(id, credential.principal(), nowMs);
            }
        }
        return credentials.usedSince(nowMs - RECENT_MS).stream()
                .filter(credential -> !credential.principal().startsWith(AccessTable.TOKEN_PREFIX))
                .filter(credential -> isDue(credential.expiresAtMs(), nowMs))
                .toList();
    }

    private CompletableFuture<List<Credential>> onlyShared(List<Credential> credentials) {
        if (credentials.isEmpty()) {
            return CompletableFuture.completedFuture(credentials);
        }
        return accounts.read(view -> credentials.stream()
                .filter(credential -> {
                    AccessLoginRecord login = view.login(credential.principal(), credential.id());
                    return login != null && SharedLogins.isShared(login.getOrigin());
                })
                .toList());
    }

    private CompletableFuture<Void> extend(List<Credential> due, long nowMs) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < due.size(); from += LOGINS_PER_COMMAND) {
            List<Credential> batch = due.subList(from, Math.min(due.size(), from + LOGINS_PER_COMMAND));
            done = done.thenCompose(previous ->
                            accounts.change(Logins.JOB, draft -> batch.forEach(each -> extend(draft, each, nowMs))))
                    .thenAccept(changed -> {});
        }
        return done;
    }

    private static void extend(AccountDraft draft, Credential credential, long nowMs) {
        AccessLoginRecord login = draft.login(credential.principal(), credential.id());
        if (login != null && isDue(login.getExpiresAtMs(), nowMs)) {
            draft.put(
                    Logins.key(credential.principal(), credential.id()),
                    login.toBuilder().setExpiresAtMs(nowMs + LIFE_MS).build());
        }
    }

    private static boolean isDue(long expiresAtMs, long nowMs) {
        return nowMs < expiresAtMs && expiresAtMs - nowMs < LIFE_MS / 2;
    }
}
