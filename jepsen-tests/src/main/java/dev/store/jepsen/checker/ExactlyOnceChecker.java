package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks idempotency: a write that is sent several times with one operation id takes effect once, and always gets the
 * same response.
 *
 * <p>Each attempt is a {@code once} operation. All attempts of a write have the same key and value, which no other
 * write uses. The field {@code revision} is the revision in the response.
 */
public final class ExactlyOnceChecker {
    /** Checks the attempts against the timeline. */
    public Verdict check(List<Operation> attempts, Timeline timeline) {
        Map<String, List<Operation>> operations = new LinkedHashMap<>();
        for (Operation attempt : attempts) {
            operations
                    .computeIfAbsent(attempt.key() + "=" + attempt.argument(), name -> new ArrayList<>())
                    .add(attempt);
        }
        Map<String, List<Long>> effects = new LinkedHashMap<>();
        for (Change change : timeline.changes()) {
            if (change.value() != null) {
                effects.computeIfAbsent(change.key() + "=" + change.value(), name -> new ArrayList<>())
                        .add(change.revision());
            }
        }
        List<String> problems = new ArrayList<>();
        operations.forEach((name, sent) -> checkOperation(name, sent, effects.getOrDefault(name, List.of()), problems));
        return Verdict.of("exactly-once", problems);
    }

    private static void checkOperation(String name, List<Operation> sent, List<Long> effects, List<String> problems) {
        Set<Long> responses = new LinkedHashSet<>();
        boolean allRefused = true;
        for (Operation attempt : sent) {
            allRefused &= attempt.outcome() == OpType.FAIL;
            if (attempt.outcome() == OpType.OK) {
                responses.add(attempt.number("revision"));
            }
        }
        if (effects.size() > 1) {
            problems.add(name + " took effect " + effects.size() + " times, at revisions " + effects);
        }
        if (responses.size() > 1) {
            problems.add(name + " got different responses: revisions " + responses);
        }
        if (!responses.isEmpty() && !effects.containsAll(responses)) {
            problems.add(name + " was acknowledged at revision " + responses + " but took effect at " + effects);
        }
        if (allRefused && !effects.isEmpty()) {
            problems.add(name + " was rejected every time but took effect at " + effects);
        }
    }
}
