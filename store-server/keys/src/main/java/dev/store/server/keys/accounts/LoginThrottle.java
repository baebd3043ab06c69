package dev.store.server.keys.accounts;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.collections.BoundedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Throttles password guessing. After several wrong passwords, further attempts for the same user from the same address
 * are delayed with exponential backoff, up to a few seconds. There is no permanent lockout, and other addresses are not
 * affected. A repeated wrong password is no guess, so a client that retries with an old one does not delay those with the new one.
 */
final class LoginThrottle {
    private static final int MAX_TRACKED = 10_000;
    private static final int FREE_ATTEMPTS = 3;
    private static final long INITIAL_BACKOFF_MS = 250;
    private static final long MAX_BACKOFF_MS = 8_000;

    /** The failure count resets after this time. */
    private static final long RESET_AFTER_NANOS = Duration.ofMinutes(10).toNanos();

    private final LongSupplier nanos;

    /** Guarded by itself. */
    private final Map<AttemptKey, Failures> all = BoundedMap.lru(MAX_TRACKED);

    private record AttemptKey(String user, String address) {}

    /**
     * The failed attempts for one user and address.
     *
     * @param wrong the number of consecutive wrong passwords
     * @param atNanos the time of the last attempt
     * @param latest the last few wrong attempts
     */
    private record Failures(int wrong, long atNanos, List<Passwords.Attempt> latest) {
        long waitNanos() {
            if (wrong < FREE_ATTEMPTS) {
                return 0;
            }
            long ms = Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS << Math.min(wrong - FREE_ATTEMPTS, 16));
            return Duration.ofMillis(ms).toNanos();
        }
    }

    LoginThrottle(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Starts a password attempt, or fails with {@code LOGIN_SLOWED} if the backoff has not elapsed. The attempt
     * restarts the backoff before its result is known; otherwise many passwords could be tried in parallel.
     */
    void begin(String user, String address) {
        long now = nanos.getAsLong();
        AttemptKey key = new AttemptKey(user, address);
        synchronized (all) {
            Failures before = all.get(key);
            if (before == null || now - before.atNanos > RESET_AFTER_NANOS) {
                return;
            }
            long wait = before.atNanos + before.waitNanos() - now;
            if (wait > 0) {
                long ms = Duration.ofNanos(wait).toMillis() + 1;
                throw new StoreException(
                        ErrorCode.LOGIN_SLOWED,
                        "too many wrong passwords in a row (expected: try again in " + ms + " ms)",
                        Map.of("retry_after_ms", Long.toString(ms)),
                        null);
            }
            if (before.waitNanos() > 0) {
                all.put(key, new Failures(before.wrong, now, before.latest));
            }
        }
    }

    /** Whether the same password was recently wrong, and the user's own has not changed since. */
    boolean hasFailed(Passwords.Attempt attempt, String address) {
        synchronized (all) {
            Failures before = all.get(new AttemptKey(attempt.user(), address));
            return before != null && before.latest.contains(attempt);
        }
    }

    void wrong(Passwords.Attempt attempt, String address) {
        long now = nanos.getAsLong();
        AttemptKey key = new AttemptKey(attempt.user(), address);
        synchronized (all) {
            Failures before = all.get(key);
            if (before == null || now - before.atNanos > RESET_AFTER_NANOS) {
                all.put(key, new Failures(1, now, List.of(attempt)));
            } else if (!before.latest.contains(attempt)) {
                List<Passwords.Attempt> latest = Stream.concat(Stream.of(attempt), before.latest.stream())
                        .limit(FREE_ATTEMPTS)
                        .toList();
                all.put(key, new Failures(before.wrong + 1, now, latest));
            }
        }
    }

    void recordSuccess(String user, String address) {
        synchronized (all) {
            all.remove(new AttemptKey(user, address));
        }
    }
}
