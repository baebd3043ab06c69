package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a grow-only set, like Jepsen's {@code set-full} in its linearizable mode: an element that was known to be in
 * the set when a read began must be in that read and in all later ones.
 *
 * <p>{@code add} adds a unique element, and {@code read-set} returns all elements.
 */
public final class SetFullChecker {
    /** Checks the operations on one set. */
    public Verdict check(List<Operation> calls) {
        Map<Object, Operation> adds = new HashMap<>();
        List<Operation> reads = new ArrayList<>();
        for (Operation call : calls) {
            if (call.f().equals("add") && call.argument() != null) {
                if (adds.put(call.argument(), call) != null) {
                    throw new IllegalArgumentException(call + " (expected: an element that was not added before)");
                }
            } else if (call.f().equals("read-set") && call.outcome() == OpType.OK) {
                reads.add(call);
            }
        }
        List<String> problems = new ArrayList<>();
        // The history index from which each element is known to be in the set.
        Map<Object, Long> known = new HashMap<>();
        Map<Object, String> knownBy = new HashMap<>();
        adds.forEach((element, add) -> {
            if (add.outcome() == OpType.OK) {
                known.put(element, add.endIndex());
                knownBy.put(element, "acknowledged at #" + add.endIndex());
            }
        });
        for (Operation read : reads) {
            for (Object element : elements(read, adds, problems)) {
                if (known.getOrDefault(element, Long.MAX_VALUE) > read.endIndex()) {
                    known.put(element, read.endIndex());
                    knownBy.put(element, "read at #" + read.endIndex());
                }
            }
        }
        for (Operation read : reads) {
            Set<Object> seen = new HashSet<>(HistoryValues.list(read.result()));
            known.forEach((element, since) -> {
                if (since < read.begin().index() && !seen.contains(element)) {
                    problems.add("element " + element + ", " + knownBy.get(element)
                            + ", is missing in the read that began at #"
                            + read.begin().index());
                }
            });
        }
        return Verdict.of("set-full", problems);
    }

    private static List<?> elements(Operation read, Map<Object, Operation> adds, List<String> problems) {
        List<?> elements = HistoryValues.list(read.result());
        if (new HashSet<>(elements).size() != elements.size()) {
            problems.add("a duplicate element in the read that began at #"
                    + read.begin().index());
        }
        for (Object element : elements) {
            Operation add = adds.get(element);
            if (add == null || add.begin().index() > read.endIndex()) {
                problems.add("element " + element + ", which no client had added, is in the read that began at #"
                        + read.begin().index());
            } else if (add.outcome() == OpType.FAIL) {
                problems.add("element " + element + ", whose add was rejected, is in the read that began at #"
                        + read.begin().index());
            }
        }
        return elements;
    }
}
