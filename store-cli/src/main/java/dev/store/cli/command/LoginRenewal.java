package dev.store.cli.command;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.FileAccess;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.RenewOidcLoginRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import dev.store.cli.call.Endpoint;
import dev.store.cli.contextfile.SavedLogin;
import dev.store.cli.contextfile.SavedLogin.Renewal;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Supplies the ID token of a {@code store login --oidc}, and renews it when that is due. Many providers end a login whose
 * refresh token is used twice, so concurrent commands take turns, and only the first one renews.
 */
final class LoginRenewal implements Supplier<String> {
    /** The member makes up to four requests to the provider. */
    private static final long TIMEOUT_MILLIS = 30_000;

    /** After a failure, commands use a token that is still valid for this long without trying again. */
    private static final long RETRY_MILLIS = 10_000;

    private static final long POLL_NANOS = 1_000_000_000L;

    /** A file lock excludes only other processes. */
    private static final Object RENEWING = new Object();

    private final SavedLogin login;
    private final List<Endpoint> members;
    private final Credentials anonymous;

    LoginRenewal(SavedLogin login, List<Endpoint> members, Credentials anonymous) {
        this.login = login;
        this.members = members;
        this.anonymous = anonymous;
    }

    /** Returns a token that has not expired, or fails with the reason why there is none. */
    @Override
    public String get() {
        try {
            if (System.currentTimeMillis() >= login.renewal().dueAtMs()) {
                synchronized (RENEWING) {
                    try (FileChannel lock = login.lock()) {
                        renewIfDue(login.renewal());
                    }
                }
            }
            return login.idToken();
        } catch (IOException e) {
            throw ended("the saved login cannot be used: " + FileAccess.readFailure(e), "");
        }
    }

    private void renewIfDue(Renewal saved) throws IOException {
        if (System.currentTimeMillis() < saved.dueAtMs()) {
            return;
        }
        if (saved.refreshToken().isEmpty()) {
            if (System.currentTimeMillis() >= saved.expiresAtMs()) {
                throw ended("your login with " + saved.provider() + " has expired", saved.provider());
            }
            return;
        }
        RenewOidcLoginRequest request = RenewOidcLoginRequest.newBuilder()
                .setProvider(saved.provider())
                .setRefreshToken(saved.refreshToken())
                .build();
        try (BlockingClient client = new BlockingClient(members, anonymous, TIMEOUT_MILLIS)) {
            login.save(
                    saved.provider(),
                    client.unary(AccessGrpc.getRenewOidcLoginMethod(), request).getTokens());
        } catch (StoreException e) {
            long now = System.currentTimeMillis();
            if (now >= saved.expiresAtMs()) {
                throw e.code() == ErrorCode.UNAUTHENTICATED
                        ? ended(String.valueOf(e.getMessage()), saved.provider())
                        : e;
            }
            long retryAtMs = Math.min(now + RETRY_MILLIS, saved.expiresAtMs());
            login.save(new Renewal(saved.provider(), saved.refreshToken(), retryAtMs, saved.expiresAtMs()));
        }
    }

    private static LocalFailure ended(String why, String provider) {
        return new LocalFailure(
                "UNAUTHENTICATED",
                why,
                "Log in again with `" + ("store login --oidc " + provider).strip() + "`.",
                ExitCode.DENIED);
    }

    /**
     * Keeps the token's file current until the process exits. Fails only if the login has already ended, so that a command can
     * start during an outage.
     */
    void keepCurrent(PrintStream err) {
        boolean firstSucceeded = tryRenewal(err, true);
        Thread thread = new Thread(
                () -> {
                    try {
                        for (boolean succeeded = firstSucceeded; ; succeeded = tryRenewal(err, succeeded)) {
                            LockSupport.parkNanos(POLL_NANOS);
                        }
                    } catch (LocalFailure e) {
                        err.println("store: " + e.getMessage());
                    }
                },
                "store-login-renewal");
        thread.setDaemon(true);
        thread.start();
    }

    private boolean tryRenewal(PrintStream err, boolean report) {
        try {
            var _ = get();
            return true;
        } catch (StoreException e) {
            if (report) {
                err.println("store: cannot renew your login, retrying: " + e.getMessage());
            }
            return false;
        }
    }
}
