package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;

/**
 * The snapshot restores in a history. Each starts a new incarnation of the cluster. Writes that were acknowledged
 * before the snapshot was requested must survive, and later writes may be lost.
 *
 * <p>A restore is a {@code nemesis-restore-snapshot} operation with the fields {@code saving} and {@code restored},
 * both in nanoseconds of the history.
 */
public final class Restores {
    /** The name of the restore operation. */
    public static final String CALL = "nemesis-restore-snapshot";
    /** The field for the time just before the snapshot was requested. */
    public static final String SAVING = "saving";
    /** The field for a time when all old nodes had been killed and no new node had started. */
    public static final String RESTORED = "restored";

    private final List<Restore> all;

    private record Restore(long saving, long restored) {}

    private Restores(List<Restore> all) {
        this.all = List.copyOf(all);
    }

    /** Finds the restores in a history. */
    public static Restores of(List<Operation> calls) {
        return new Restores(calls.stream()
                .filter(call -> call.f().equals(CALL) && call.outcome() == OpType.OK)
                .map(call -> new Restore(call.number(SAVING), call.number(RESTORED)))
                .toList());
    }

    /** Whether this interval overlaps the time from a snapshot to its restore, in which writes may be lost. */
    boolean within(long fromNanos, long untilNanos) {
        return all.stream().anyMatch(one -> one.saving() <= untilNanos && one.restored() >= fromNanos);
    }

    /**
     * Splits the history by incarnation. Each part has that incarnation's reads and all writes up to its end. Writes
     * that a restore may have lost are given an unknown outcome.
     *
     * @param readName the name of the read operation
     */
    public List<List<Operation>> incarnations(List<Operation> calls, String readName) {
        List<List<Operation>> incarnations = new ArrayList<>();
        long start = 0;
        for (int number = 0; number <= all.size(); number++) {
            long from = start;
            long until = number < all.size() ? all.get(number).restored() : Long.MAX_VALUE;
            List<Restore> before = all.subList(0, number);
            incarnations.add(calls.stream()
                    .filter(call -> call.f().equals(readName)
                            ? isWithin(call, from, until)
                            : call.begin().time() < until)
                    .map(call -> mayBeGone(call, before) ? new Operation(call.begin(), null) : call)
                    .toList());
            start = until;
        }
        return incarnations;
    }

    private static boolean isWithin(Operation call, long from, long until) {
        return call.begin().time() >= from && (call.end() == null || call.end().time() < until);
    }

    private static boolean mayBeGone(Operation call, List<Restore> before) {
        return call.outcome() == OpType.OK
                && call.end() != null
                && before.stream()
                        .anyMatch(one -> call.end().time() >= one.saving()
                                && call.begin().time() <= one.restored());
    }
}
