package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that all observers of an election see the leaders in the same order.
 *
 * <p>Each {@code observation} operation returns the [token, owner] pairs in the order in which they arrived. Tokens
 * must never decrease, and each token must have the same owner for all observers.
 */
public final class ElectionChecker {
    /** Checks all observations in a history. */
    public Verdict check(List<Operation> calls) {
        List<String> problems = new ArrayList<>();
        Map<String, String> owners = new HashMap<>();
        for (Operation call : calls) {
            if (!call.f().equals("observation")) {
                continue;
            }
            long last = 0;
            for (Object item : HistoryValues.list(call.result())) {
                List<?> parts = HistoryValues.list(item);
                long token = HistoryValues.number(parts.get(0));
                String owner = String.valueOf(parts.get(1));
                if (token < last) {
                    problems.add(call.key() + ": the leader with token " + token
                            + " was observed after the one with token " + last);
                }
                String other = owners.putIfAbsent(call.key() + "/" + token, owner);
                if (other != null && !other.equals(owner)) {
                    problems.add(call.key() + ": token " + token + " belongs to both " + other + " and " + owner);
                }
                last = Math.max(last, token);
            }
        }
        return Verdict.of("election", problems);
    }
}
