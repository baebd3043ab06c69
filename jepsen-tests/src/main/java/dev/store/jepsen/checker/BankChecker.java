package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks Jepsen's bank workload: the total balance never changes, and all reads of one revision agree, whenever and on
 * whichever node they are made.
 *
 * <p>{@code bank-read} and {@code bank-read-at} return the balances of all accounts, and their field {@code at} is the
 * revision that was read. The argument of {@code compact} is the revision below which the MVCC history may be
 * discarded.
 */
public final class BankChecker {
    private final long total;

    /** Creates a checker for accounts with this total balance. */
    public BankChecker(long total) {
        this.total = total;
    }

    /** Checks the operations of one bank. */
    public Verdict check(List<Operation> calls) {
        List<String> problems = new ArrayList<>();
        Map<Long, Operation> byRevision = new HashMap<>();
        long compacting = 0;
        for (Operation call : calls) {
            if (call.f().equals("compact") && call.argument() instanceof Long revision) {
                compacting = Math.max(compacting, revision);
            }
            if (!call.f().startsWith("bank-read")) {
                continue;
            }
            if (call.outcome() == OpType.OK) {
                balances(call, byRevision, problems);
            } else if (String.valueOf(call.fields().get("error")).startsWith("COMPACTED")
                    && call.argument() instanceof Long requestedRevision
                    && requestedRevision >= compacting
                    && noneCompacts(calls, call, requestedRevision)) {
                problems.add("a read failed as compacted, although its revision had not been compacted: " + call);
            }
        }
        return Verdict.of("bank", problems);
    }

    private void balances(Operation read, Map<Long, Operation> byRevision, List<String> problems) {
        long sum = 0;
        for (Object balance : HistoryValues.list(read.result())) {
            sum += HistoryValues.number(balance);
            if (HistoryValues.number(balance) < 0) {
                problems.add("a negative balance: " + read);
            }
        }
        if (sum != total) {
            problems.add("the balances sum to " + sum + " (expected: " + total + "): " + read);
        }
        Operation other = byRevision.putIfAbsent(read.number("at"), read);
        if (other != null && !String.valueOf(other.result()).equals(String.valueOf(read.result()))) {
            problems.add("two reads of the same revision differ: " + other + " and " + read);
        }
    }

    private static boolean noneCompacts(List<Operation> calls, Operation read, long requestedRevision) {
        return calls.stream()
                .noneMatch(call -> call.f().equals("compact")
                        && call.begin().index() < read.endIndex()
                        && call.argument() instanceof Long revision
                        && revision > requestedRevision);
    }
}
