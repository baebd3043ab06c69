package dev.store.server.keys.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the throttling of wrong passwords. */
class LoginThrottleTest {
    private final AtomicLong nanos = new AtomicLong();
    private final LoginThrottle throttle = new LoginThrottle(nanos::get);
    private int guesses;

    @Test
    void eachWrongPasswordMakesTheNextTryWaitLongerUpToSomeSeconds() {
        wrong(3);
        assertThat(waitMs("alice", "a")).isBetween(250L, 251L);
        pass(Duration.ofMillis(251));
        wrong(1);
        assertThat(waitMs("alice", "a")).isBetween(500L, 501L);
        for (int i = 0; i < 30; i++) {
            pass(Duration.ofSeconds(9));
            wrong(1);
        }
        assertThat(waitMs("alice", "a")).isBetween(8_000L, 8_001L);
    }

    @Test
    void otherUsersAndAddressesAreNotDelayed() {
        wrong(5);

        assertThat(waitMs("alice", "b")).isZero();
        assertThat(waitMs("bob", "a")).isZero();
    }

    @Test
    void throttledAttemptsCannotRunInParallel() {
        wrong(3);
        pass(Duration.ofMillis(251));

        assertThat(waitMs("alice", "a")).isZero();
        assertThat(waitMs("alice", "a")).isPositive();
    }

    @Test
    void aCorrectPasswordOrTenMinutesResetTheBackoff() {
        wrong(5);
        throttle.recordSuccess("alice", "a");
        assertThat(waitMs("alice", "a")).isZero();

        wrong(5);
        pass(Duration.ofMinutes(11));
        assertThat(waitMs("alice", "a")).isZero();
    }

    @Test
    void aRepeatedPasswordCountsOnceUntilTheUsersOwnChanges() {
        for (int i = 0; i < 5; i++) {
            throttle.wrong(attempt("old", "stored"), "a");
        }

        assertThat(waitMs("alice", "a")).isZero();
        assertThat(throttle.hasFailed(attempt("old", "stored"), "a")).isTrue();
        assertThat(throttle.hasFailed(attempt("old", "changed"), "a")).isFalse();
        assertThat(throttle.hasFailed(attempt("other", "stored"), "a")).isFalse();
    }

    private static Passwords.Attempt attempt(String password, String stored) {
        return new Passwords.Attempt("alice", stored, ByteString.copyFromUtf8(password));
    }

    private void wrong(int times) {
        for (int i = 0; i < times; i++) {
            throttle.wrong(attempt("guess " + guesses++, "stored"), "a");
        }
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private long waitMs(String user, String address) {
        Throwable slowed = catchThrowable(() -> throttle.begin(user, address));
        if (slowed == null) {
            return 0;
        }
        assertThat(slowed)
                .isInstanceOfSatisfying(
                        StoreException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.LOGIN_SLOWED));
        return Long.parseLong(((StoreException) slowed).details().getOrDefault("retry_after_ms", "0"));
    }
}
