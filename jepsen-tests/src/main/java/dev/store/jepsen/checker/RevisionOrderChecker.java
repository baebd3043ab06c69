package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks each operation against the timeline, which is the reference list of all changes in revision order. Every
 * response must match the timeline at the revision in its header, every change must come from exactly one request, and
 * revisions must respect real-time order.
 *
 * <p>Unlike {@link LinearizabilityChecker}, this checker trusts revisions, and in return handles any number of
 * operations and processes. Written values must be unique. It checks {@code read}, {@code local-read}, {@code write},
 * {@code delete} and {@code cas}, whose field {@code revision} comes from the response header.
 */
public final class RevisionOrderChecker {
    private static final String NAME = "revision-order";

    /** Checks operations against the timeline of their keys. */
    public Verdict check(List<Operation> calls, Timeline timeline) {
        List<String> problems = new ArrayList<>();
        checkResponses(calls, timeline, problems);
        origins(calls, timeline, problems);
        realTime(calls, timeline, problems);
        return Verdict.of(NAME, problems);
    }

    private static void checkResponses(List<Operation> calls, Timeline timeline, List<String> problems) {
        for (Operation call : calls) {
            long revision = call.number("revision");
            boolean mismatch = RegisterModel.MISMATCH.equals(call.fields().get("error"));
            if (call.outcome() != OpType.OK && !mismatch) {
                continue;
            }
            if (revision < 0) {
                problems.add("a response without a revision: " + call);
                continue;
            }
            Optional<String> at = timeline.valueAt(call.key(), revision);
            switch (call.f()) {
                case "read", "local-read" -> {
                    if (!at.equals(text(call.result()))) {
                        problems.add("a read did not return the value at its revision, which is " + at + ": " + call);
                    }
                }
                case "write", "delete" -> {
                    boolean writes = call.f().equals("write");
                    Optional<String> wanted = writes ? text(call.argument()) : Optional.empty();
                    if ((writes && !timeline.changedAt(call.key(), revision)) || !at.equals(wanted)) {
                        problems.add(
                                "an acknowledged write was lost; the value at its revision is " + at + ": " + call);
                    }
                }
                case "cas" -> cas(call, mismatch, timeline, problems);
                default -> {}
            }
        }
    }

    private static void cas(Operation call, boolean mismatch, Timeline timeline, List<String> problems) {
        long revision = call.number("revision");
        Optional<String> expected = call.argument() instanceof List<?> pair ? text(pair.get(0)) : Optional.empty();
        if (mismatch) {
            if (timeline.valueAt(call.key(), revision).equals(expected)) {
                problems.add("a comparison failed although it was true at its revision: " + call);
            }
            return;
        }
        Optional<String> at = timeline.valueAt(call.key(), revision);
        if (!timeline.changedAt(call.key(), revision) || !at.equals(written(call))) {
            problems.add("an acknowledged cas was lost; the value at its revision is " + at + ": " + call);
        }
        Optional<String> before = timeline.valueAt(call.key(), revision - 1);
        if (!before.equals(expected)) {
            problems.add("a comparison succeeded although the previous value was " + before + ": " + call);
        }
    }

    private static void origins(List<Operation> calls, Timeline timeline, List<String> problems) {
        Map<String, Operation> writers = new HashMap<>();
        for (Operation call : calls) {
            written(call).ifPresent(value -> {
                Operation other = writers.put(call.key() + "=" + value, call);
                if (other != null) {
                    throw new IllegalArgumentException("two writes of the same value: " + other + " and " + call);
                }
            });
        }
        Set<String> seen = new HashSet<>();
        for (Change change : timeline.changes()) {
            if (change.value() == null) {
                continue;
            }
            String written = change.key() + "=" + change.value();
            Operation writer = writers.get(written);
            if (writer == null) {
                problems.add("a change that no client requested: " + change);
            } else if (writer.outcome() == OpType.FAIL) {
                problems.add("a write was rejected but took effect, " + change + ": " + writer);
            }
            if (!seen.add(written)) {
                problems.add("a write took effect twice, the second time as " + change);
            }
        }
    }

    /** If A completed before B began, B's revision must be at least A's, and greater if B is a write. */
    private static void realTime(List<Operation> calls, Timeline timeline, List<String> problems) {
        Map<String, Long> effects = new HashMap<>();
        timeline.changes().forEach(change -> {
            if (change.value() != null) {
                effects.putIfAbsent(change.key() + "=" + change.value(), change.revision());
            }
        });
        record Point(long index, Operation call, boolean begins) {}
        List<Point> points = new ArrayList<>();
        for (Operation call : calls) {
            if (!call.f().equals("local-read")) {
                points.add(new Point(call.begin().index(), call, true));
                if (call.end() != null && call.number("revision") >= 0) {
                    points.add(new Point(call.end().index(), call, false));
                }
            }
        }
        points.sort(Comparator.comparingLong(Point::index));
        long reached = 0;
        Operation reachedBy = null;
        for (Point point : points) {
            Operation call = point.call();
            if (!point.begins()) {
                if (call.number("revision") > reached) {
                    reached = call.number("revision");
                    reachedBy = call;
                }
                continue;
            }
            Optional<String> written = written(call);
            Long effect =
                    written.map(value -> effects.get(call.key() + "=" + value)).orElse(null);
            if (effect != null && effect <= reached) {
                problems.add("a write at revision " + effect + " after " + reachedBy + ": " + call);
            } else if (effect == null && call.number("revision") >= 0 && call.number("revision") < reached) {
                problems.add("a stale response, older than that of the earlier operation " + reachedBy + ": " + call);
            }
        }
    }

    /** The value that an operation writes if it takes effect. */
    private static Optional<String> written(Operation call) {
        return switch (call.f()) {
            case "write" -> text(call.argument());
            case "cas" -> call.argument() instanceof List<?> pair ? text(pair.get(1)) : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<String> text(@org.jspecify.annotations.Nullable Object value) {
        return value == null ? Optional.empty() : Optional.of(value.toString());
    }
}
