package dev.store.server.keys.accounts;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.HeapScale;
import dev.store.raft.Replica;
import dev.store.raft.access.Credential;
import dev.store.raft.access.Credentials;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.AccessLoginRecord;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.server.kernel.auth.Authorizer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Handles logins, logouts and password changes. A login exchanges a password for a token that expires. */
public final class Logins {
    /** The lifetime of a login if the caller requests none. */
    public static final Duration DEFAULT_LIFETIME = Duration.ofHours(12);

    /** Logging in needs no permission, so the member writes the login record as a system job. */
    static final Caller JOB = Caller.job("login");

    private final Accounts accounts;
    private final Replica replica;
    private final LoginThrottle throttle = new LoginThrottle(System::nanoTime);

    /**
     * A new login token. It is returned only once.
     *
     * @param revision the revision from which it is valid
     */
    public record Login(long revision, String token, long expiresAtMs) {
        /** Omits the token, so that it cannot be logged. */
        @Override
        public String toString() {
            return "Login[" + expiresAtMs + "]";
        }
    }

    Logins(Accounts accounts, Replica replica) {
        this.accounts = accounts;
        this.replica = replica;
    }

    /**
     * Logs a user in.
     *
     * @param caller the caller that wants to authenticate as this user
     * @param life the lifetime of the token; zero means {@link #DEFAULT_LIFETIME}
     */
    public CompletableFuture<Login> login(Caller caller, String user, String password, Duration life) {
        try {
            return checked(caller, user, password, life);
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Verifies a user's current password, replaces it, and revokes all of the user's logins.
     *
     * @param caller the caller that claims to be this user
     */
    public CompletableFuture<AccountChangeResult> changePassword(
            Caller caller, String user, String password, String next) {
        String acceptable = AccountValidation.password(next);
        return verifyPassword(caller.address(), user, password)
                .thenCompose(stored -> accounts.passwords().hash(acceptable).thenCompose(hash -> {
                    UserChange change = new UserChange(user, false, hash, List.of(), List.of());
                    return accounts.change(JOB, draft -> {
                        requirePasswordUnchanged(draft, user, stored);
                        change.accept(draft);
                    });
                }));
    }

    private CompletableFuture<Login> checked(Caller caller, String user, String password, Duration life) {
        long lifeMs = (life.isZero()
                        ? DEFAULT_LIFETIME
                        : AccountValidation.lifetime(life.toMillis(), Limits.LOGIN_TTL_MIN, Limits.LOGIN_TTL_MAX))
                .toMillis();
        String origin = caller.via() + " " + caller.address();
        return verifyPassword(caller.address(), user, password)
                .thenCompose(stored -> record(user, stored, lifeMs, origin));
    }

    /** Verifies a password and returns its stored hash. Fails if the password is wrong. */
    CompletableFuture<String> verifyPassword(String address, String user, String password) {
        if (user.length() > Limits.USER_NAME_CHARACTERS || password.length() > Limits.PASSWORD_BYTES_MAX) {
            // No user or password is this long, and the throttle must not store large names.
            throw wrongCredentials();
        }
        ContextPropagator propagator = new ContextPropagator();
        return accounts.read(view -> passwordHash(view, user)).thenCompose(stored -> {
            Passwords.Attempt attempt = accounts.passwords().attempt(user, password, stored);
            if (throttle.hasFailed(attempt, address)) {
                throw wrongCredentials();
            }
            throttle.begin(user, address);
            return accounts.passwords().verify(user, password, stored).thenCompose(propagator.wrap(right -> {
                if (!right) {
                    throttle.wrong(attempt, address);
                    throw wrongCredentials();
                }
                throttle.recordSuccess(user, address);
                return CompletableFuture.completedFuture(stored);
            }));
        });
    }

    /** Revokes the login that the caller authenticated with. Does nothing for other kinds of credential. */
    public CompletableFuture<AccountChangeResult> logout(Caller caller) {
        return accounts.change(JOB, draft -> {
            if (caller.credential() != 0 && draft.user(caller.principal()) != null) {
                draft.delete(key(caller.principal(), caller.credential()));
            }
        });
    }

    CompletableFuture<Login> record(String user, String stored, long lifeMs, String origin) {
        String token = TokenSecrets.ofLogin();
        Credential credential = new Credential(user, Authorizer.hash(token), System.currentTimeMillis() + lifeMs);
        return accounts.change(JOB, draft -> {
                    requirePasswordUnchanged(draft, user, stored);
                    makeRoom(draft, user, origin);
                    draft.put(
                            key(user, credential.id()),
                            AccessLoginRecord.newBuilder()
                                    .setHash(credential.hash())
                                    .setOrigin(origin)
                                    .setExpiresAtMs(credential.expiresAtMs())
                                    .build());
                })
                .thenApply(changed -> new Login(changed.revision(), token, credential.expiresAtMs()));
    }

    private void makeRoom(AccountDraft draft, String user, String origin) {
        Credentials credentials = replica.access().credentials();
        int limit = LoginEviction.userLimit(credentials.size());
        List<Long> evicted = LoginEviction.choose(
                draft.logins(user), origin, limit, credentials::lastUsedMs, System.currentTimeMillis());
        if (evicted.isEmpty() && credentials.size() >= HeapScale.of(Limits.LOGINS) + Limits.TOKENS) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "logins: " + HeapScale.of(Limits.LOGINS)
                            + " active (expected: fewer; log out, or wait until some expire)");
        }
        evicted.forEach(id -> draft.delete(key(user, id)));
    }

    private static void requirePasswordUnchanged(AccountDraft draft, String user, String stored) {
        if (!passwordHash(draft, user).equals(stored)) {
            throw wrongCredentials();
        }
    }

    static ByteString key(String user, long credential) {
        return RecordKey.numbered(RecordKey.of(RecordKind.LOGIN, user), credential);
    }

    private static String passwordHash(AccountView view, String user) {
        StoredAccount<AccessUserRecord> found = view.user(user);
        return found == null ? "" : found.content().getPasswordHash();
    }

    private static StoreException wrongCredentials() {
        return new StoreException(
                ErrorCode.UNAUTHENTICATED, "user or password: wrong (expected: an existing user and its password)");
    }
}
