package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LoginResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A token source that logs in with a password. It logs in when the first call needs a token, during the last fifth of a
 * token's lifetime, and when a member rejects a token before it expires. Concurrent calls share one login request.
 */
final class LoginTokenSource implements TokenSource {
    /** If a token younger than this is rejected, a new one would be rejected too. */
    private static final long MIN_TOKEN_AGE_NANOS = 1_000_000_000L;

    /** How long a failed login is cached, so that a thousand calls do not try a wrong password a thousand times. */
    private static final long REFUSAL_NANOS = 1_000_000_000L;

    private static final long DEFAULT_LIFE_MILLIS = 12 * 3_600_000L;

    private final Supplier<CompletableFuture<LoginResponse>> exchange;
    private final LongSupplier nanoClock;
    private final LongSupplier wallClock;
    private final List<Callback> waiting = new ArrayList<>();
    private boolean inFlight;
    private @Nullable String token;
    private long gotNanos;
    private long renewNanos;
    private long endNanos;
    private @Nullable StoreException refusal;
    private long refusalEndsNanos;

    /**
     * Creates the token source.
     *
     * @param exchange sends the login request to a member
     */
    LoginTokenSource(
            Supplier<CompletableFuture<LoginResponse>> exchange, LongSupplier nanoClock, LongSupplier wallClock) {
        this.exchange = exchange;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
    }

    @Override
    public void fetch(Callback taker) {
        String known;
        StoreException no = null;
        boolean begins = false;
        synchronized (this) {
            long now = nanoClock.getAsLong();
            known = token != null && endNanos - now > 0 ? token : null;
            if (refusal != null && refusalEndsNanos - now > 0) {
                no = refusal;
            } else if (known == null || renewNanos - now <= 0) {
                begins = !inFlight;
                inFlight = true;
            }
            if (known == null && no == null) {
                waiting.add(taker);
            }
        }
        if (known != null) {
            taker.token(known);
        } else if (no != null) {
            taker.failed(no);
        }
        if (begins) {
            var _ = exchange.get().whenComplete(this::onResponse);
        }
    }

    private void onResponse(@Nullable LoginResponse response, @Nullable Throwable failure) {
        StoreException no = failure == null ? null : GrpcErrors.fromGrpc(failure);
        List<Callback> toNotify;
        synchronized (this) {
            inFlight = false;
            toNotify = List.copyOf(waiting);
            waiting.clear();
            long now = nanoClock.getAsLong();
            if (response != null) {
                got(response, now);
            } else if (no != null) {
                refusal = no;
                refusalEndsNanos = now + pauseNanos(no);
            }
        }
        for (Callback taker : toNotify) {
            if (response != null) {
                taker.token(response.getToken());
            } else if (no != null) {
                taker.failed(no);
            }
        }
    }

    private void got(LoginResponse response, long now) {
        refusal = null;
        token = response.getToken();
        gotNanos = now;
        long lifeMillis = response.getExpiresAtMs() - wallClock.getAsLong();
        if (lifeMillis <= 0 || lifeMillis > 60 * DEFAULT_LIFE_MILLIS) {
            lifeMillis = DEFAULT_LIFE_MILLIS; // The clocks differ; rely on a member to reject the expired token.
        }
        endNanos = now + lifeMillis * 1_000_000L;
        renewNanos = now + lifeMillis * 800_000L;
    }

    /** How long to cache a failed login. A transient error says nothing about the password, so it is not cached. */
    private static long pauseNanos(StoreException failure) {
        if (failure.code() == ErrorCode.LOGIN_SLOWED) {
            try {
                long millis = Long.parseLong(failure.details().getOrDefault("retry_after_ms", ""));
                return Math.max(0, Math.min(60_000L, millis)) * 1_000_000L;
            } catch (NumberFormatException e) {
                return REFUSAL_NANOS;
            }
        }
        return failure.code().retryable() ? 0 : REFUSAL_NANOS;
    }

    @Override
    public boolean keepsIdentity(String earlier, @Nullable String later) {
        return true; // Every login is by the same user.
    }

    @Override
    public synchronized boolean canReplace(String refused) {
        if (!refused.equals(token)) {
            return true;
        }
        if (nanoClock.getAsLong() - gotNanos < MIN_TOKEN_AGE_NANOS) {
            return false;
        }
        token = null;
        return true;
    }
}
