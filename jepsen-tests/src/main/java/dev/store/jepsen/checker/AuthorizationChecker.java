package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that authorization is decided in log order: a write succeeds only if its client has the permission at the
 * write's revision. A write may be denied only if the permission was missing at some time during the request.
 *
 * <p>The permission is granted initially, and one process revokes and grants it. The field {@code revision} gives the
 * revision of each permission change and each write. If the outcome of a change is unknown, any result is accepted
 * between the changes before and after it.
 */
public final class AuthorizationChecker {
    private final String change;
    private final String write;

    /**
     * Creates a checker.
     *
     * @param change the name of the operation that grants the permission (argument true) or revokes it (false)
     * @param write the name of the operation that needs the permission
     */
    public AuthorizationChecker(String change, String write) {
        this.change = change;
        this.write = write;
    }

    /**
     * An interval in which the permission has one state.
     *
     * @param begun the earliest history index at which the interval can have begun
     * @param known the history index by which it had certainly begun
     * @param fromRevision the revision at which it began
     * @param allowed whether the permission is granted, or null if that is unknown
     */
    private record Span(
            long begun,
            long known,
            long fromRevision,
            @Nullable Boolean allowed) {}

    /** Checks the writes in a history. */
    public Verdict check(List<Operation> calls) {
        List<Span> spans = spans(calls);
        List<String> problems = new ArrayList<>();
        for (Operation call : calls) {
            if (!call.f().equals(write)) {
                continue;
            }
            if (call.outcome() == OpType.OK && !mayBeAllowed(spans, call.number("revision"))) {
                problems.add("a write succeeded without the permission: " + call);
            } else if (isRefused(call) && !mayBeMissing(spans, call)) {
                problems.add("a write was denied despite the permission: " + call);
            }
        }
        return Verdict.of("rights", problems);
    }

    private static boolean isRefused(Operation call) {
        return call.outcome() == OpType.FAIL
                && String.valueOf(call.fields().get("error")).startsWith("PERMISSION_DENIED");
    }

    private List<Span> spans(List<Operation> calls) {
        List<Operation> changes = calls.stream()
                .filter(call -> call.f().equals(change))
                .sorted(Comparator.comparingLong(call -> call.begin().index()))
                .toList();
        List<Span> spans = new ArrayList<>();
        spans.add(new Span(0, 0, 0, true));
        boolean lost = false;
        for (Operation call : changes) {
            long begin = call.begin().index();
            if (call.outcome() == OpType.OK) {
                // A change with an unknown outcome may still take effect until a later change has.
                Boolean allowed = lost ? null : Boolean.TRUE.equals(call.argument());
                spans.add(new Span(begin, call.endIndex(), call.number("revision"), allowed));
                lost = false;
            } else if (call.outcome() == OpType.INFO) {
                Span last = spans.remove(spans.size() - 1);
                spans.add(new Span(last.begun, last.known, last.fromRevision, null));
                lost = true;
            }
        }
        return spans;
    }

    private static boolean mayBeAllowed(List<Span> spans, long revision) {
        Boolean allowed = true;
        for (Span span : spans) {
            if (span.fromRevision < revision) {
                allowed = span.allowed;
            }
        }
        return !Boolean.FALSE.equals(allowed);
    }

    /** Whether the permission may have been missing at any time during an operation. */
    private static boolean mayBeMissing(List<Span> spans, Operation call) {
        for (int i = 0; i < spans.size(); i++) {
            long until = i + 1 < spans.size() ? spans.get(i + 1).known : Long.MAX_VALUE;
            Span span = spans.get(i);
            boolean meanwhile = span.begun < call.endIndex() && call.begin().index() < until;
            if (meanwhile && !Boolean.TRUE.equals(span.allowed)) {
                return true;
            }
        }
        return false;
    }
}
