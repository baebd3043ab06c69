package dev.store.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.history.Op;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the registry checker reports expired healthy instances and subscribers with a wrong state. */
class RegistryCheckerTest {
    private static List<String> problems(Operation... calls) {
        return new RegistryChecker().check(List.of(calls)).problems();
    }

    private static Operation note(String f, List<?> value) {
        return new Operation(new Op(0, 0, 0L, OpType.INVOKE, f, value, Map.of("key", "k", "truth", "last")), null);
    }

    private static Operation health(String... instances) {
        return note("healthy-instances", List.of(instances));
    }

    private static Operation subscriber(List<?>... states) {
        return note("service-subscription", List.of(states));
    }

    private static List<?> state(long revision, String instances) {
        return List.of(revision, revision, instances);
    }

    @Test
    void aRevivedOrRemovedInstanceIsCaught() {
        assertThat(problems(health("a since 1", "b since 1", "c since 1"), health("a since 1", "b since 9")))
                .hasSize(2);
    }

    @Test
    void aSubscriberMaySkipStates() {
        assertThat(problems(subscriber(state(1, "a"), state(2, "last")), subscriber(state(2, "last"))))
                .isEmpty();
    }

    @Test
    void aSubscriberThatDoesNotConvergeIsCaught() {
        assertThat(problems(subscriber(state(1, "a")), subscriber()))
                .hasSize(2)
                .allMatch(problem -> problem.contains("ended with"));
    }

    @Test
    void aTemporaryDisagreementIsCaught() {
        assertThat(problems(subscriber(state(1, "a"), state(2, "last")), subscriber(state(1, "b"), state(2, "last"))))
                .singleElement()
                .asString()
                .contains("another had a");
    }

    @Test
    void anOlderStateIsCaught() {
        assertThat(problems(subscriber(state(2, "a"), state(1, "last"))))
                .singleElement()
                .asString()
                .contains("went back");
    }
}
