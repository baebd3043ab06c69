package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the checker which requires that revisions, versions and fencing tokens increase and are never reused. */
class NumberReuseCheckerTest {
    @Test
    void increasingUniqueNumbersPass() {
        good(
                add("a", 0, 1, 5),
                add("b", 2, 3, 9),
                saw("saw-elements", "", 5L, "a"),
                saw("saw-elements", "", 9L, "b"),
                lock("l", 4, 5, 5),
                publish("e", "x", 6, 7, 1),
                saw("saw-versions", "e", 1L, "x"));
    }

    @Test
    void concurrentOperationsMayGetTheirNumbersInAnyOrder() {
        good(add("a", 0, 3, 6), add("b", 1, 2, 5));
    }

    @Test
    void revisionThatIsGivenOutAgainAfterARestoreIsCaught() {
        caught("revision  5 was used for both a and b", add("a", 0, 1, 5), add("b", 2, 3, 5));
    }

    @Test
    void revisionThatGoesBackIsCaught() {
        caught("not greater than one that was known", add("a", 0, 1, 5), add("b", 2, 3, 4));
    }

    @Test
    void anEventWithTheRevisionOfAnotherChangeIsCaught() {
        caught("revision  5 was used for both a and z", add("a", 0, 1, 5), saw("saw-elements", "", 5L, "z"));
    }

    @Test
    void versionWithTwoContentsIsCaught() {
        caught("version e 1 was used for both x and y", publish("e", "x", 0, 1, 1), saw("saw-versions", "e", 1L, "y"));
    }

    @Test
    void tokenThatIsGrantedAgainToTheSameOwnerIsCaught() {
        caught("a token is not greater", lock("l", 0, 1, 7), lock("l", 2, 3, 7));
    }

    @Test
    void numbersOfDifferentThingsAreNotCompared() {
        good(lock("l", 0, 1, 7), lock("m", 2, 3, 7), publish("e", "x", 4, 5, 1), publish("f", "y", 6, 7, 1));
    }

    private static void good(Operation... calls) {
        assertThat(NumberReuseChecker.check(List.of(calls)).problems()).isEmpty();
    }

    private static void caught(String problem, Operation... calls) {
        assertThat(NumberReuseChecker.check(List.of(calls)).problems()).anyMatch(found -> found.contains(problem));
    }

    private static Operation add(String element, long begin, long end, long revision) {
        return OpBuilder.call("add", "", element, begin).ok(end, element, Map.of("revision", revision));
    }

    private static Operation lock(String name, long begin, long end, long token) {
        return OpBuilder.call("lock", name, "owner", begin).ok(end, token, Map.of("token", token));
    }

    private static Operation publish(String entry, String content, long begin, long end, long version) {
        return OpBuilder.call("publish", entry, content, begin).ok(end, null, Map.of("version", version));
    }

    private static Operation saw(String f, String key, long number, String meaning) {
        return OpBuilder.call(f, key, List.of(List.of(number, meaning)), 100).ok(101, null);
    }
}
