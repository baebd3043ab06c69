package dev.store.jepsen.checker;

import dev.store.jepsen.history.Keyword;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One list-append transaction: a {@code txn} operation whose value is a list of [:append key element] and [:r key
 * [elements]] micro-operations.
 *
 * @param call the operation
 * @param appends the elements that it appends to each key, in order
 * @param reads the list that it read from each key, without its own appends; empty unless it succeeded
 */
record AppendTxn(Operation call, Map<String, List<Long>> appends, Map<String, List<Long>> reads) {
    static AppendTxn of(Operation call) {
        boolean succeeded = call.result() != null && call.outcome() == dev.store.jepsen.history.OpType.OK;
        Map<String, List<Long>> appends = new LinkedHashMap<>();
        Map<String, List<Long>> reads = new LinkedHashMap<>();
        for (Object item : HistoryValues.list(succeeded ? call.result() : call.argument())) {
            List<?> parts = HistoryValues.list(item);
            String key = String.valueOf(parts.get(1));
            if (parts.get(0).equals(new Keyword("append"))) {
                appends.computeIfAbsent(key, same -> new ArrayList<>()).add(HistoryValues.number(parts.get(2)));
            } else if (succeeded) {
                reads.putIfAbsent(key, withoutOwn(parts.get(2), appends.getOrDefault(key, List.of()), call));
            }
        }
        return new AppendTxn(call, appends, reads);
    }

    /** Strips the transaction's own appends from a read. A read that follows those appends must end with them. */
    private static List<Long> withoutOwn(Object read, List<Long> own, Operation call) {
        List<Long> elements = new ArrayList<>();
        HistoryValues.list(read).forEach(element -> elements.add(HistoryValues.number(element)));
        int before = elements.size() - own.size();
        if (before < 0 || !elements.subList(before, elements.size()).equals(own)) {
            throw new IllegalArgumentException("a transaction did not read its own appends, " + own + ": " + call);
        }
        return List.copyOf(elements.subList(0, before));
    }

    @Override
    public String toString() {
        return call.toString();
    }
}
