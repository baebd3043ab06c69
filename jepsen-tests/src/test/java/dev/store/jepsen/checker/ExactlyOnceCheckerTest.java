package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the exactly-once checker reports retried writes that are duplicated, lost or inconsistent. */
class ExactlyOnceCheckerTest {
    private static List<String> problems(List<Change> changes, Operation... attempts) {
        return new ExactlyOnceChecker()
                .check(List.of(attempts), new Timeline(changes))
                .problems();
    }

    private static Operation attempt(long begin, long revision) {
        return RegisterOps.ok(begin, begin + 1, "once", "v", null, revision);
    }

    @Test
    void attemptsWithTheSameResponsePass() {
        assertThat(problems(
                        List.of(new Change(3, "k", "v"), new Change(4, "k", "w")),
                        RegisterOps.unknown(0, "v"),
                        attempt(1, 3),
                        attempt(3, 3)))
                .isEmpty();
    }

    @Test
    void anEffectThatComesTwiceIsCaught() {
        assertThat(problems(List.of(new Change(3, "k", "v"), new Change(4, "k", "v")), attempt(0, 3)))
                .containsExactly("k=v took effect 2 times, at revisions [3, 4]");
    }

    @Test
    void attemptsWithDifferentResponsesAreCaught() {
        assertThat(problems(List.of(new Change(3, "k", "v")), attempt(0, 3), attempt(2, 4)))
                .anySatisfy(problem -> assertThat(problem).contains("got different responses"));
    }

    @Test
    void anAcknowledgedOperationThatIsLostIsCaught() {
        assertThat(problems(List.of(), attempt(0, 3)))
                .containsExactly("k=v was acknowledged at revision [3] but took effect at []");
    }

    @Test
    void aRefusedOperationThatTookEffectIsCaught() {
        assertThat(problems(List.of(new Change(3, "k", "v")), RegisterOps.refused(0, 1, "v")))
                .containsExactly("k=v was rejected every time but took effect at [3]");
        assertThat(problems(
                        List.of(new Change(3, "k", "v")), RegisterOps.unknown(0, "v"), RegisterOps.refused(1, 2, "v")))
                .isEmpty();
    }
}
