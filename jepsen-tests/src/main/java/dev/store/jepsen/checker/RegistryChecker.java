package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that no healthy instance expires, and that the subscribers of a service agree with each other and with the cluster.
 *
 * <p>{@code healthy-instances} lists instances with the time of their last change of health, which must stay the same.
 * {@code service-subscription} lists the states that one subscriber saw, as [revision, revision of the last change, instances].
 * Its field {@code truth} is a final linearizable read.
 */
public final class RegistryChecker {
    /** Checks these operations in a history. */
    public Verdict check(List<Operation> calls) {
        List<String> problems = new ArrayList<>();
        Set<Object> healthy = new LinkedHashSet<>();
        Map<List<?>, Object> states = new HashMap<>();
        for (Operation call : calls) {
            if (call.f().equals("healthy-instances")) {
                List<?> now = HistoryValues.list(call.argument());
                healthy.stream()
                        .filter(before -> !now.contains(before))
                        .forEach(before ->
                                problems.add("an instance expired although it sent heartbeats; it was: " + before));
                healthy.addAll(now);
            } else if (call.f().equals("service-subscription")) {
                checkSubscriber(call, states)
                        .ifPresent(problem -> problems.add("a subscriber of " + call.key() + " " + problem));
            }
        }
        return Verdict.of("registry", problems);
    }

    private static Optional<String> checkSubscriber(Operation call, Map<List<?>, Object> states) {
        long reached = 0;
        Object instances = "no state";
        for (Object item : HistoryValues.list(call.argument())) {
            List<?> state = HistoryValues.list(item);
            long revision = HistoryValues.number(state.get(0));
            if (revision < reached) {
                return Optional.of("went back from revision " + reached + " to " + revision);
            }
            reached = revision;
            instances = state.get(2);
            Object other = states.putIfAbsent(List.of(call.key(), revision, state.get(1)), instances);
            if (other != null && !other.equals(instances)) {
                return Optional.of("had " + instances + " at revision " + revision + ", but another had " + other);
            }
        }
        Object truth = call.begin().extra().get("truth");
        return instances.equals(truth)
                ? Optional.empty()
                : Optional.of("ended with " + instances + " (expected: " + truth + ")");
    }
}
