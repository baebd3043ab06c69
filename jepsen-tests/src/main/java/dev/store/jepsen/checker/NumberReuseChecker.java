package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that revisions, versions and fencing tokens are never reused, and that later requests get greater numbers.
 * This must also hold across restores, so that a client never mistakes an old number for a new one.
 *
 * <p>The numbers are the fields {@code revision} of {@code add}, {@code version} of {@code publish} (keyed by entry)
 * and {@code token} of {@code lock} (keyed by lock). {@code saw-elements} and {@code saw-versions} list what listeners
 * received, as [revision, element] and [version, content].
 */
public final class NumberReuseChecker {
    private final List<String> problems = new ArrayList<>();
    /** The first value that was seen for each kind of number and number. */
    private final Map<String, String> meanings = new HashMap<>();

    private NumberReuseChecker() {}

    /** Checks all numbers in a history. */
    public static Verdict check(List<Operation> calls) {
        NumberReuseChecker checker = new NumberReuseChecker();
        Map<String, List<Operation>> series = new TreeMap<>();
        for (Operation call : calls) {
            String number = numberOf(call);
            if (!number.isEmpty() && call.outcome() == OpType.OK) {
                String kind = number + " " + call.key();
                checker.requireUnique(kind, call.number(number), String.valueOf(call.argument()));
                series.computeIfAbsent(kind, any -> new ArrayList<>()).add(call);
            } else if (call.f().equals("saw-elements")) {
                checker.saw("revision " + call.key(), call);
            } else if (call.f().equals("saw-versions")) {
                checker.saw("version " + call.key(), call);
            }
        }
        series.values().forEach(checker::requireIncreasing);
        return Verdict.of("one-meaning", checker.problems);
    }

    private static String numberOf(Operation call) {
        return switch (call.f()) {
            case "add" -> "revision";
            case "publish" -> "version";
            case "lock" -> "token";
            default -> "";
        };
    }

    private void saw(String kind, Operation call) {
        for (Object item : HistoryValues.list(call.argument())) {
            List<?> pair = HistoryValues.list(item);
            requireUnique(kind, HistoryValues.number(pair.get(0)), String.valueOf(pair.get(1)));
        }
    }

    private void requireUnique(String kind, long number, String meaning) {
        String other = meanings.putIfAbsent(kind + "=" + number, meaning);
        // This misses a token that was granted twice to the same owner. The check that numbers increase finds that
        // case.
        if (other != null && !other.equals(meaning)) {
            problems.add(kind + " " + number + " was used for both " + other + " and " + meaning);
        }
    }

    private void requireIncreasing(List<Operation> series) {
        List<Operation> byEnd = new ArrayList<>(series);
        byEnd.sort(Comparator.comparingLong(Operation::endIndex));
        String number = numberOf(series.get(0));
        int next = 0;
        Operation greatest = null;
        for (Operation call : series) {
            for (;
                    next < byEnd.size()
                            && byEnd.get(next).endIndex() < call.begin().index();
                    next++) {
                if (greatest == null || byEnd.get(next).number(number) > greatest.number(number)) {
                    greatest = byEnd.get(next);
                }
            }
            if (greatest != null && greatest.number(number) >= call.number(number)) {
                problems.add("a " + number + " is not greater than one that was known before it was requested: "
                        + greatest + " and " + call);
            }
        }
    }
}
