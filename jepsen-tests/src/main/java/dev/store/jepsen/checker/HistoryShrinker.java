package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Shrinks a non-linearizable history to a small counterexample. It finds the shortest non-linearizable prefix, and then
 * removes every operation that it can.
 *
 * <p>Each removal is sound: if the remaining part is not linearizable, neither is the whole. The result depends on the
 * order of the attempts and need not be the smallest. Unless time ran out, no further operation can be removed from it.
 */
final class HistoryShrinker<S> {
    private final SequentialModel<S> model;
    private final Predicate<List<Operation>> broken;

    /**
     * Creates a shrinker.
     *
     * @param broken whether operations are certainly not linearizable; false if that is unknown
     */
    HistoryShrinker(SequentialModel<S> model, Predicate<List<Operation>> broken) {
        this.model = model;
        this.broken = broken;
    }

    /** Shrinks a list of operations that is not linearizable. */
    List<Operation> of(List<Operation> calls) {
        List<Operation> part = shortestPrefix(calls);
        // Each attempt costs a search, so remove large chunks for as long as that works.
        for (int many = part.size() / 2; many >= 1; many /= 2) {
            List<Operation> smaller = without(part, many);
            while (smaller.size() < part.size()) {
                part = smaller;
                smaller = without(part, many);
            }
        }
        return part;
    }

    /** Makes one pass from the end of the list, trying to remove {@code many} operations at a time. */
    private List<Operation> without(List<Operation> calls, int many) {
        List<Operation> part = calls;
        for (int until = part.size(); until > 0; until -= many) {
            List<Operation> less = new ArrayList<>(part);
            for (int i = Math.min(until, less.size()) - 1; i >= Math.max(0, until - many); i--) {
                Operation candidate = less.remove(i);
                if (!model.isRemovable(candidate, less)) {
                    less.add(i, candidate);
                }
            }
            if (less.size() < part.size() && broken.test(less)) {
                part = less;
            }
        }
        return part;
    }

    /** Uses binary search, since every extension of a non-linearizable prefix is non-linearizable too. */
    private List<Operation> shortestPrefix(List<Operation> calls) {
        List<Long> ends = calls.stream()
                .map(Operation::endIndex)
                .filter(end -> end < Long.MAX_VALUE)
                .sorted()
                .toList();
        int low = 0;
        int high = ends.size() - 1;
        while (low < high) {
            int middle = (low + high) / 2;
            if (broken.test(until(calls, ends.get(middle)))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        List<Operation> beginning = ends.isEmpty() ? calls : until(calls, ends.get(low));
        return broken.test(beginning) ? beginning : calls;
    }

    /** The prefix of the history up to an index. Operations that were still in flight get an unknown outcome. */
    private List<Operation> until(List<Operation> calls, long moment) {
        List<Operation> known = new ArrayList<>();
        for (Operation call : calls) {
            if (call.begin().index() <= moment) {
                Operation seen = call.endIndex() <= moment ? call : new Operation(call.begin(), null);
                if (model.isRelevant(seen)) {
                    known.add(seen);
                }
            }
        }
        known.sort(Comparator.comparingLong(call -> call.begin().index()));
        return known;
    }
}
