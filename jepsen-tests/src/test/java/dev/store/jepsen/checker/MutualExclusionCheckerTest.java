package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker of mutual exclusion and of monotonic fencing tokens. */
class MutualExclusionCheckerTest {
    private static final long MS = 1_000_000;

    @Test
    void oneAfterTheOtherIsGood() {
        good(1, lock(0, 1, 5, 0), unlock(4, 5), lock(6, 7, 8, 6));
    }

    @Test
    void aHolderWhoseLeaseMayHaveExpiredIsNotCounted() {
        good(1, lock(0, 1, 5, 0), lock(2_000, 2_001, 8, 2_000));
    }

    @Test
    void aSemaphoreHasRoomForItsPermits() {
        good(2, lock(0, 1, 5, 0), lock(2, 3, 6, 2));
    }

    @Test
    void twoHoldersAtOnceAreCaught() {
        caught(1, "2 holders at once", lock(0, 1, 5, 0), lock(2, 3, 6, 2));
    }

    @Test
    void oneHolderTooManyOfASemaphoreIsCaught() {
        caught(2, "3 holders at once", lock(0, 1, 5, 0), lock(2, 3, 6, 2), lock(4, 5, 7, 4));
    }

    @Test
    void aTokenThatFallsIsCaught() {
        caught(1, "a token is lower", lock(0, 1, 9, 0), unlock(2, 9), lock(3, 4, 8, 3));
    }

    @Test
    void aTokenGrantedTwiceIsCaught() {
        caught(1, "one token for two", lock(0, 1, 9, 0), unlock(2, 9), lock(3, 4, 9, 3));
    }

    @Test
    void aHolderWithARenewedLeaseCountsUntilItUnlocksOrIsNotifiedOfTheLoss() {
        caught(1, "2 holders at once", renewed(0, 1, 5), renewed(60_000, 60_001, 6));
        good(1, renewed(0, 1, 5), unlock(50_000, 5), renewed(60_000, 60_001, 6));
        good(1, renewed(0, 1, 5), renewed(60_000, 60_001, 6), told(60_100, 5));
        caught(1, "2 holders at once", renewed(0, 1, 5), renewed(60_000, 60_001, 6), told(70_000, 5));
    }

    private static void good(int permits, Operation... calls) {
        assertThat(new MutualExclusionChecker(permits).check(List.of(calls)).problems())
                .isEmpty();
    }

    private static void caught(int permits, String problem, Operation... calls) {
        assertThat(new MutualExclusionChecker(permits).check(List.of(calls)).problems())
                .anyMatch(found -> found.contains(problem));
    }

    /** A lock grant with a lease of one second, which was requested at {@code leaseSentMs}. */
    private static Operation lock(long begin, long end, long token, long leaseSentMs) {
        return OpBuilder.call("lock", "l", "owner", begin)
                .with(Map.of("lease-sent", leaseSentMs * MS, "ttl", 1_000L))
                .ok(end, token, Map.of("token", token));
    }

    private static Operation renewed(long begin, long end, long token) {
        return OpBuilder.call("lock", "l", "owner", begin).ok(end, token, Map.of("token", token));
    }

    private static Operation told(long begin, long token) {
        return OpBuilder.call("lost-lock", "l", token, begin).ok(begin, token);
    }

    private static Operation unlock(long begin, long token) {
        return OpBuilder.call("unlock", "l", token, begin).ok(begin + 1, null);
    }
}
