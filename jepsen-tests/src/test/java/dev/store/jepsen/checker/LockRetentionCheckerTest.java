package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker which requires that a live owner keeps its lock while the cluster is available. */
class LockRetentionCheckerTest {
    /** In test histories, an index also serves as a time in milliseconds. */
    private static final long SECOND = 1_000;

    @Test
    void oneAfterTheOtherIsGood() {
        assertThat(problems(lock(0, 1, 1), verify(2, 1, true), lock(3, 4, 2), verify(5, 1, false), verify(6, 2, true)))
                .isEmpty();
    }

    @Test
    void aVerificationThatBeganBeforeTheNextGrantMaySucceed() {
        assertThat(problems(lock(0, 1, 1), verify(2, 1, true), lock(2, 9, 2))).isEmpty();
    }

    @Test
    void twoHoldersOfALockAreCaught() {
        assertThat(problems(lock(0, 1, 1), lock(2, 3, 2), verify(4, 1, true)))
                .singleElement()
                .asString()
                .contains("two clients hold a lock");
    }

    @Test
    void liveOwnerThatLosesItsLockWhileWritesSucceedIsCaught() {
        List<Operation> calls = writes(0, 20 * SECOND);
        calls.add(lost(20 * SECOND));

        assertThat(problems(calls)).singleElement().asString().contains("although writes kept succeeding");
    }

    @Test
    void livingOwnerMayLoseItsLockInALongOutage() {
        List<Operation> calls = writes(0, 12 * SECOND);
        calls.addAll(writes(18 * SECOND, 20 * SECOND));
        calls.add(lost(20 * SECOND));

        assertThat(problems(calls)).isEmpty();
    }

    @Test
    void livingOwnerMayLoseItsLockWhileOthersCannotWrite() {
        List<Operation> calls = writes(0, 20 * SECOND);
        calls.add(OpBuilder.call("add", "", 99L, 12 * SECOND).unknown(17 * SECOND));
        calls.add(lost(20 * SECOND));

        assertThat(problems(calls)).isEmpty();
    }

    @Test
    void livingOwnerMayLoseItsLockInARestore() {
        List<Operation> calls = writes(0, 20 * SECOND);
        calls.add(lost(20 * SECOND));
        calls.add(RestoresTest.restore(15 * SECOND, 16 * SECOND, 17 * SECOND));

        assertThat(problems(calls)).isEmpty();
    }

    private static List<String> problems(Operation... calls) {
        return problems(List.of(calls));
    }

    private static List<String> problems(List<Operation> calls) {
        return LockRetentionChecker.check(calls).problems();
    }

    private static List<Operation> writes(long from, long until) {
        List<Operation> writes = new ArrayList<>();
        for (long at = from; at < until; at += SECOND) {
            writes.add(OpBuilder.call("add", "", at, at).ok(at + 1, at));
        }
        return writes;
    }

    private static Operation lock(long begin, long end, long token) {
        return OpBuilder.call("lock", "l", "owner", begin).ok(end, token, Map.of("token", token));
    }

    private static Operation verify(long begin, long token, boolean holds) {
        return OpBuilder.call("verify", "l", token, begin).ok(begin + 1, holds);
    }

    private static Operation lost(long begin) {
        return OpBuilder.call("lost-lock", "l", 1L, begin).ok(begin + 1, 1L);
    }
}
