package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the election checker reports leaders that are observed out of order or that share a token. */
class ElectionCheckerTest {
    @Test
    void leadersInOneOrderAreGood() {
        assertThat(check(seen(0, led(3, "a"), led(5, "b"), led(5, "b")), seen(2, led(3, "a"), led(9, "c"))))
                .isEmpty();
    }

    @Test
    void aLeaderThatComesBackFromThePastIsCaught() {
        assertThat(check(seen(0, led(5, "b"), led(3, "a"))))
                .anyMatch(problem -> problem.contains("after the one with token 5"));
    }

    @Test
    void twoLeadersOfOneTokenAreCaught() {
        assertThat(check(seen(0, led(5, "b")), seen(2, led(5, "a"))))
                .anyMatch(problem -> problem.contains("belongs to both"));
    }

    private static List<String> check(Operation... calls) {
        return new ElectionChecker().check(List.of(calls)).problems();
    }

    private static Operation seen(long begin, Object... sights) {
        return OpBuilder.call("observation", "e", begin, begin).ok(begin + 1, List.of(sights));
    }

    private static List<Object> led(long token, String owner) {
        return List.of(token, owner);
    }
}
