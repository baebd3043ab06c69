package dev.store.jepsen.checker;

import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks linearizability: each operation appears to take effect at one instant between its invocation and completion.
 *
 * <p>The algorithm is Wing and Gong's search (JPDC 1993) with Lowe's cache of visited configurations (CPE 2017). Each
 * key is checked separately, because linearizability is a local property (Herlihy and Wing, TOPLAS 1990). The check
 * does not rely on revisions.
 *
 * <p>The search is exponential in the worst case, so it has a timeout. A timeout gives {@link Verdict.Status#UNKNOWN},
 * which is not a pass. Keep histories to about 8 processes and 1,000 operations per key.
 */
public final class LinearizabilityChecker {
    private static final String NAME = "linearizable";
    /** The time budget for shrinking a counterexample. */
    private static final Duration SHRINK_TIMEOUT = Duration.ofSeconds(10);

    private final Duration limit;

    /** Creates a checker with this timeout for each key. */
    public LinearizabilityChecker(Duration limit) {
        this.limit = limit;
    }

    /** Checks register operations, key by key. */
    public Verdict check(List<Operation> calls) {
        RegisterModel register = new RegisterModel();
        Map<String, List<Operation>> byKey = calls.stream()
                .filter(register::isRelevant)
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
        List<String> problems = new ArrayList<>();
        Verdict.Status status = Verdict.Status.VALID;
        for (Map.Entry<String, List<Operation>> entry : byKey.entrySet()) {
            Verdict verdict = check(register, entry.getValue());
            verdict.problems().forEach(problem -> problems.add("key " + entry.getKey() + ": " + problem));
            if (verdict.status() == Verdict.Status.INVALID || status == Verdict.Status.VALID) {
                status = verdict.status();
            }
        }
        return new Verdict(NAME, status, problems);
    }

    /** Checks the operations on one object. */
    public <S> Verdict check(SequentialModel<S> model, List<Operation> calls) {
        Search<S> search = new Search<>(model, calls, System.nanoTime() + limit.toNanos());
        return switch (search.run()) {
            case VALID -> Verdict.of(NAME, List.of());
            case INVALID -> Verdict.of(NAME, List.of(explain(model, calls)));
            case UNKNOWN -> new Verdict(NAME, Verdict.Status.UNKNOWN, List.of("the search timed out after " + limit));
        };
    }

    /**
     * Shrinks the counterexample and describes it. The message lists all its operations, so that the report can draw
     * them.
     */
    private <S> String explain(SequentialModel<S> model, List<Operation> calls) {
        long deadline = System.nanoTime() + Math.min(limit.toNanos(), SHRINK_TIMEOUT.toNanos());
        List<Operation> part = new HistoryShrinker<>(
                        model, some -> new Search<>(model, some, deadline).run() == Verdict.Status.INVALID)
                .of(calls);
        return "no linearization exists for these " + part.size() + " of " + calls.size() + " operations: "
                + part.stream().map(Operation::toString).collect(Collectors.joining("; "));
    }

    /** An invocation or completion in the search's doubly linked list, from which it can be removed and restored. */
    private static final class Event {
        final Operation call;
        final int id;
        final @Nullable Event completion;

        @Nullable
        Event before;

        @Nullable
        Event after;

        Event(Operation call, int id, @Nullable Event completion) {
            this.call = call;
            this.id = id;
            this.completion = completion;
        }

        void lift() {
            unlink(this);
            if (completion != null) {
                unlink(completion);
            }
        }

        void unlift() {
            if (completion != null) {
                link(completion);
            }
            link(this);
        }

        private static void unlink(Event event) {
            if (event.before != null) {
                event.before.after = event.after;
            }
            if (event.after != null) {
                event.after.before = event.before;
            }
        }

        private static void link(Event event) {
            if (event.before != null) {
                event.before.after = event;
            }
            if (event.after != null) {
                event.after.before = event;
            }
        }
    }

    private record Configuration(BitSet linearized, Object state) {}

    private record Step<S>(Event event, S stateBefore) {}

    private static final class Search<S> {
        private final SequentialModel<S> model;
        private final long deadlineNanos;
        private final Event head;
        private final int definite;
        private final List<Step<S>> done = new ArrayList<>();
        private final Set<Configuration> tried = new HashSet<>();

        Search(SequentialModel<S> model, List<Operation> calls, long deadlineNanos) {
            this.model = model;
            this.deadlineNanos = deadlineNanos;
            this.head = list(calls);
            this.definite = (int) calls.stream()
                    .filter(call -> call.endIndex() < Long.MAX_VALUE)
                    .count();
        }

        /**
         * Lists the events in real-time order. Operations with an unknown outcome have no completion, and stay open
         * forever.
         */
        private static Event list(List<Operation> calls) {
            record Placed(long at, Event event) {}
            List<Placed> events = new ArrayList<>();
            for (int i = 0; i < calls.size(); i++) {
                Operation call = calls.get(i);
                Event completion = null;
                if (call.endIndex() < Long.MAX_VALUE) {
                    completion = new Event(call, -1, null);
                    events.add(new Placed(call.endIndex(), completion));
                }
                events.add(new Placed(call.begin().index(), new Event(call, i, completion)));
            }
            events.sort(Comparator.comparingLong(Placed::at));
            Event head = new Event(new Operation(HEAD, null), -1, null);
            Event last = head;
            for (Placed placed : events) {
                last.after = placed.event();
                placed.event().before = last;
                last = placed.event();
            }
            return head;
        }

        Verdict.Status run() {
            BitSet linearized = new BitSet();
            int returned = 0;
            S state = model.initial();
            Event event = head.after;
            long steps = 0;
            while (returned < definite) {
                if ((++steps & 0xfff) == 0 && System.nanoTime() > deadlineNanos) {
                    return Verdict.Status.UNKNOWN;
                }
                if (event != null && event.id >= 0) {
                    Optional<S> next = model.step(state, event.call);
                    if (next.isPresent() && isNew(linearized, event.id, next.get())) {
                        done.add(new Step<>(event, state));
                        linearized.set(event.id);
                        returned += event.completion == null ? 0 : 1;
                        state = next.get();
                        event.lift();
                        event = head.after;
                    } else {
                        event = event.after;
                    }
                } else {
                    // The search reached a completion whose operation is not linearized yet, or the end of the list.
                    // Backtrack.
                    if (done.isEmpty()) {
                        return Verdict.Status.INVALID;
                    }
                    Step<S> last = done.remove(done.size() - 1);
                    state = last.stateBefore();
                    linearized.clear(last.event().id);
                    returned -= last.event().completion == null ? 0 : 1;
                    last.event().unlift();
                    event = last.event().after;
                }
            }
            return Verdict.Status.VALID;
        }

        private boolean isNew(BitSet linearized, int id, S state) {
            BitSet with = (BitSet) linearized.clone();
            with.set(id);
            return tried.add(new Configuration(with, state));
        }
    }

    private static final dev.store.jepsen.history.Op HEAD =
            new dev.store.jepsen.history.Op(-1, 0, -1, dev.store.jepsen.history.OpType.INVOKE, "head", null, Map.of());
}
