package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the copies that one region keeps of another region, their home.
 *
 * <p>A <i>state</i> maps the name of each configuration entry to its content. Each {@code home-write} has the unique
 * state that it creates as its argument, and the state that it replaces as the field {@code before}. The states thus
 * form a tree, which branches where a restore has lost writes. Each {@code read-copy} returns a state, and its key
 * names the reader. The checker verifies that:
 *
 * <ul>
 *   <li>a reader sees only states of the tree, and so no canary version and no part of a transaction;
 *   <li>a reader moves only away from the root, except once for each {@code accept} of a restored home;
 *   <li>no write to a restored home is copied before the {@code accept};
 *   <li>each reader ends with the last write, and {@code compare-services} finds two equal lists of instances.
 * </ul>
 */
public final class RegionCopyChecker {
    private static final String NAME = "region copies";

    private final List<Operation> calls;
    private final List<Operation> accepts;
    private final List<Operation> restores;
    /** The writes that may have taken effect, by the state that they create. */
    private final Map<Map<?, ?>, Operation> writes = new HashMap<>();

    private final List<String> problems = new ArrayList<>();

    private RegionCopyChecker(List<Operation> calls) {
        this.calls = calls;
        this.accepts = named("accept");
        this.restores = named(Restores.CALL);
        named("home-write").stream()
                .filter(write -> write.outcome() != OpType.FAIL)
                .forEach(write -> writes.put(state(write.argument()), write));
    }

    /** Checks a history whose last write was acknowledged. */
    public static Verdict check(List<Operation> calls) {
        return new RegionCopyChecker(calls).verdict();
    }

    private Verdict verdict() {
        List<Operation> written = succeeded("home-write");
        List<Operation> reads = succeeded("read-copy");
        List<Operation> comparisons = succeeded("compare-services");
        if (written.isEmpty() || reads.isEmpty() || comparisons.isEmpty()) {
            return new Verdict(NAME, Verdict.Status.UNKNOWN, List.of("writes, reads or final reads are missing"));
        }
        Map<?, ?> last = state(written.get(written.size() - 1).argument());
        long reversals = 0;
        for (List<Operation> ofReader : reads.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
                .values()) {
            reversals = Math.max(reversals, checkReader(ofReader));
            Operation end = ofReader.get(ofReader.size() - 1);
            if (!last.equals(end.result())) {
                problems.add(end.key() + " did not converge: " + end + " (expected: " + last + ")");
            }
        }
        comparisons.stream()
                .filter(call -> Set.copyOf(HistoryValues.list(call.result())).size() != 1)
                .forEach(call -> problems.add("the copied service did not converge: " + call));
        String coverage = reads.size() + " reads saw "
                + reads.stream().map(Operation::result).distinct().count() + " states of " + written.size()
                + " acknowledged writes; copies went back after " + reversals + " of " + accepts.size() + " restores";
        return new Verdict(NAME, Verdict.of(NAME, problems).status(), problems, coverage);
    }

    /** Returns how often the reader went back with an operator's consent. */
    private int checkReader(List<Operation> reads) {
        int reversals = 0;
        Operation previous = null;
        for (Operation read : reads) {
            Operation write = writes.get(state(read.result()));
            if (write == null) {
                problems.add(read.key() + " saw " + describeUnknown(state(read.result())) + ": " + read);
                continue;
            }
            if (isCopiedBeforeAccept(write, read)) {
                problems.add(read.key() + " saw a write to a restored home that was not accepted: " + read);
            }
            if (previous != null && !descends(write, state(previous.result()))) {
                if (reversals < acceptsBetween(-1, read)) {
                    reversals++;
                } else {
                    problems.add(read.key() + " went back: " + read + " after " + previous);
                }
            }
            previous = read;
        }
        return reversals;
    }

    private boolean descends(Operation write, Map<?, ?> ancestor) {
        Operation step = write;
        while (step != null && !ancestor.equals(step.argument())) {
            step = writes.get(state(step.begin().extra().get("before")));
        }
        return step != null;
    }

    private boolean isCopiedBeforeAccept(Operation write, Operation read) {
        return restores.stream()
                .mapToLong(restore -> restore.number(Restores.RESTORED))
                .anyMatch(restored -> restored < write.begin().time() && acceptsBetween(restored, read) == 0);
    }

    private long acceptsBetween(long fromNanos, Operation read) {
        return accepts.stream()
                .map(Operation::begin)
                .filter(accept -> accept.time() > fromNanos && accept.index() < read.endIndex())
                .count();
    }

    private String describeUnknown(Map<?, ?> state) {
        if (named("canary").stream().anyMatch(canary -> state.containsValue(canary.argument()))) {
            return "a canary version";
        }
        boolean allWritten = state.entrySet().stream()
                .allMatch(entry -> writes.keySet().stream()
                        .anyMatch(home -> Objects.equals(home.get(entry.getKey()), entry.getValue())));
        return allWritten ? "a part of a transaction" : "a version that was never the newest at home";
    }

    private List<Operation> named(String f) {
        return calls.stream().filter(call -> call.f().equals(f)).toList();
    }

    private List<Operation> succeeded(String f) {
        return named(f).stream().filter(call -> call.outcome() == OpType.OK).toList();
    }

    private static Map<?, ?> state(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw new IllegalArgumentException(value + " (expected: a map)");
    }
}
