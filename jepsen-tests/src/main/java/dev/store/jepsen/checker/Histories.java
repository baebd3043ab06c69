package dev.store.jepsen.checker;

import dev.store.jepsen.history.History;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Extracts the checkers' inputs from a history, and runs the register and watch checkers. All checks use only the
 * history, so an improved checker can be run on a saved one.
 */
public final class Histories {
    /** The operations on single keys. */
    private static final String[] KEYED = {"read", "local-read", "write", "cas", "delete"};

    private Histories() {}

    /** The timeline that the history's {@code timeline} operation contains. */
    public static Timeline timeline(History history) {
        return timeline(history, "timeline");
    }

    /** The timeline that is the result of the operation with this name. */
    public static Timeline timeline(History history, String f) {
        List<Operation> found = history.calls(f);
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no " + f + " in the history (expected: one, written at its end)");
        }
        return new Timeline(HistoryValues.readChanges(found.get(0).result()));
    }

    /** Checks the linearizability and revision order of the operations on single keys. */
    public static List<Verdict> registers(History history, Duration limit) {
        return registers(history, timeline(history), limit);
    }

    /** Like {@link #registers(History, Duration)}, with a timeline from outside the history. */
    public static List<Verdict> registers(History history, Timeline timeline, Duration limit) {
        List<Operation> calls = history.calls(KEYED);
        return List.of(
                new RevisionOrderChecker().check(calls, timeline),
                new LinearizabilityChecker(limit).check(resolved(calls, timeline)));
    }

    /**
     * Checks the watch guarantees for each {@code watched} operation. Its key is the watched prefix, and its field
     * {@code until} is the revision that the watcher must have reached.
     */
    public static List<Verdict> watchers(History history) {
        Timeline timeline = timeline(history);
        List<Verdict> verdicts = new ArrayList<>();
        for (Operation call : history.calls("watched")) {
            String prefix = call.key();
            verdicts.add(new WatchGuaranteesChecker()
                    .check(
                            String.valueOf(call.argument()),
                            HistoryValues.read(call.result()),
                            change -> change.key().startsWith(prefix),
                            timeline,
                            call.number("until")));
        }
        return verdicts;
    }

    /**
     * Selects the operations for the linearizability check. It omits serializable reads, and also writes with an
     * unknown outcome whose values never appeared, which would only enlarge the search.
     */
    private static List<Operation> resolved(List<Operation> calls, Timeline timeline) {
        Set<String> appeared = timeline.changes().stream()
                .map(change -> change.key() + "=" + change.value())
                .collect(Collectors.toSet());
        return calls.stream()
                .filter(call -> !call.f().equals("local-read"))
                .filter(call -> call.outcome() != OpType.INFO
                        || call.f().equals("delete")
                        || appeared.contains(call.key() + "=" + written(call)))
                .toList();
    }

    private static Object written(Operation call) {
        return call.argument() instanceof List<?> pair ? String.valueOf(pair.get(1)) : String.valueOf(call.argument());
    }
}
