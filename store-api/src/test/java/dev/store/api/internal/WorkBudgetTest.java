package dev.store.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.text.RegexText;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of a budget, and that regular expressions keep to them. */
@Timeout(60)
class WorkBudgetTest {
    private static String spend(long steps) {
        WorkBudget.spend(steps);
        return "done";
    }

    @Test
    void workWithinItsStepsOrWithoutABudgetCompletes() {
        assertThat(WorkBudget.limit("work", 10, () -> spend(10))).isEqualTo("done");
        assertThat(WorkBudget.attempt(10, () -> spend(11))).isEmpty();
        assertThat(spend(Long.MAX_VALUE)).isEqualTo("done");
    }

    @Test
    void aFailureThatTheWorkCatchesStillFailsTheBudget() {
        assertThatThrownBy(() -> WorkBudget.limit("work", 10, () -> catchThrowable(() -> spend(11))))
                .hasMessageStartingWith("work needs more than 10 steps");
    }

    @Test
    void anAttemptDoesNotHideTheFailureOfAnEnclosingBudget() {
        assertThatThrownBy(() -> WorkBudget.limit("outer", 10, () -> WorkBudget.attempt(100, () -> spend(11))))
                .hasMessageStartingWith("outer needs");
    }

    @Test
    void workStopsOnceItsCallerHasGone() {
        AtomicBoolean gone = new AtomicBoolean();

        assertThatThrownBy(() -> WorkBudget.until(gone::get, () -> {
                    gone.set(true);
                    while (true) {
                        WorkBudget.spend(1);
                    }
                }))
                .hasMessageContaining("cancelled");
    }

    @Test
    void aMatchPaysForTheCharactersThatItReaches() {
        String text = "a".repeat(100_000);

        assertThat(WorkBudget.attempt(100_000, () -> RegexText.find(RegexText.compile("^b{100}"), text)))
                .contains(false);
        assertThat(WorkBudget.attempt(100_000, () -> RegexText.find(RegexText.compile(".{100}b"), text)))
                .isEmpty();
    }

    @Test
    void anExpressionThatOverflowsTheStackStillGetsAVerdict() {
        assertThat(RegexText.find(RegexText.compile("((a?){100}){45}b"), "aab")).isTrue();
        assertThat(RegexText.matches(RegexText.compile("(?:".repeat(4_000) + "a" + ")*".repeat(4_000)), "b"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\Q[\\E(a{1000}){1000}", "a{1000}(?i){1000}", "a{1000}\\Q\\E{1000}"})
    void quotationsAndFlagsHideNoRepetition(String regex) {
        assertThatThrownBy(() -> RegexText.compile(regex)).hasMessageContaining("more than 20000 parts");
    }

    @Test
    void classesThatAreSlowOrLargeAreRefusedBeforeTheyAreCompiled() {
        for (String regex : new String[] {
            "[" + "ab".repeat(60_000) + "]", "(?i)" + "[B-\\x{1044E}]".repeat(2_000), "[" + "\\pL".repeat(80_000) + "]"
        }) {
            assertThat(WorkBudget.attempt(WorkBudget.STEPS, () -> RegexText.compile(regex)))
                    .isEmpty();
        }
    }
}
