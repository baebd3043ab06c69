package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that fencing tokens keep the resources under a lock safe.
 *
 * <p>Lock holders increment a counter in Store with a read and a write. The write is a {@code guarded} operation with
 * the counter as its key and the argument [token, count]. It stores {@code token:count}, so all values are unique.
 *
 * <p>Holders also increment an external resource that checks tokens itself. That write is a {@code resource} operation
 * with the argument [token, count]. It succeeds if the resource accepted it, and such writes are ordered by completion.
 *
 * <p>The field {@code mark} of a {@code lock} invocation or completion names a key that was attached to the lock's
 * lease before the grant. The deletion of that key shows when the lease expired or was revoked.
 */
public final class FencingChecker {
    /** Checks the guarded writes against the timeline of the counters. */
    public Verdict check(List<Operation> calls, Timeline timeline) {
        List<String> problems = new ArrayList<>();
        checkStoredCounters(calls, timeline, problems);
        checkExternalResource(calls, problems);
        deadLeases(calls, timeline, problems);
        return Verdict.of("fencing", problems);
    }

    private static void checkStoredCounters(List<Operation> calls, Timeline timeline, List<String> problems) {
        Map<String, Operation> writers = new HashMap<>();
        calls.stream().filter(call -> call.f().equals("guarded")).forEach(call -> writers.put(written(call), call));
        Map<String, Change> last = new HashMap<>();
        Map<String, Change> found = new HashMap<>();
        for (Change change : timeline.changes()) {
            String value = change.value();
            if (value == null || !value.contains(":")) {
                continue;
            }
            String name = change.key() + "=" + value;
            found.put(name, change);
            Operation writer = writers.get(name);
            if (writer == null) {
                problems.add("a change that no client requested: " + change);
            } else if (writer.outcome() == OpType.FAIL) {
                problems.add("a guarded write was rejected but took effect, " + change + ": " + writer);
            }
            Change before = last.put(change.key(), change);
            if (before != null && token(value) < token(String.valueOf(before.value()))) {
                problems.add("a write with an older token: " + change + " after " + before);
            }
            long expected = before == null ? 1 : count(String.valueOf(before.value())) + 1;
            if (count(value) != expected) {
                problems.add("a lost update, the count should be " + expected + ": " + change + " after " + before);
            }
        }
        writers.forEach((name, call) -> {
            Change change = found.get(name);
            if (call.outcome() == OpType.OK && (change == null || change.revision() != call.number("revision"))) {
                problems.add("an acknowledged guarded write was lost: " + call);
            }
        });
    }

    private static void checkExternalResource(List<Operation> calls, List<String> problems) {
        Map<String, Operation> last = new HashMap<>();
        calls.stream()
                .filter(call -> call.f().equals("resource") && call.outcome() == OpType.OK)
                .sorted(java.util.Comparator.comparingLong(Operation::endIndex))
                .forEach(call -> {
                    Operation before = last.put(call.key(), call);
                    if (before != null && argument(call, 1) != argument(before, 1) + 1) {
                        problems.add("a lost update of the external resource: " + before + " and " + call);
                    }
                });
    }

    /** Checks that no lock was granted to a lease that had already expired or been revoked (etcd issue 11456). */
    private static void deadLeases(List<Operation> calls, Timeline timeline, List<String> problems) {
        Map<String, Long> ended = new HashMap<>();
        for (Change change : timeline.changes()) {
            if (change.value() == null) {
                ended.put(change.key(), change.revision());
            }
        }
        for (Operation call : calls) {
            Object mark =
                    call.fields().getOrDefault("mark", call.begin().extra().get("mark"));
            if (call.f().equals("lock") && call.outcome() == OpType.OK && mark != null) {
                Long end = ended.get(mark.toString());
                if (end != null && end <= call.number("revision")) {
                    problems.add("a lock was granted although its lease had expired or been revoked at revision " + end
                            + ": " + call);
                }
            }
        }
    }

    private static String written(Operation call) {
        return call.key() + "=" + argument(call, 0) + ":" + argument(call, 1);
    }

    private static long argument(Operation call, int place) {
        return HistoryValues.number(HistoryValues.list(call.argument()).get(place));
    }

    private static long token(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(':')));
    }

    private static long count(String value) {
        return Long.parseLong(value.substring(value.indexOf(':') + 1));
    }
}
