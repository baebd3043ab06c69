package dev.store.jepsen.report;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The failover time after a fault that hit the leader or all nodes.
 *
 * <p>It runs from just before the first signal or partition to the first acknowledgement of a write that was sent after
 * the fault was fully injected. Earlier writes do not count, because an affected node may have acknowledged them.
 *
 * @param fault the name of the fault
 * @param seconds the failover time, or null if no later write was acknowledged
 */
public record Failover(String fault, @Nullable Double seconds) {
    /** The faults that cause a leader election. */
    static final List<String> FAULTS =
            List.of("kill-leader", "pause-leader", "cut-leader", "kill-all", "power-loss-all");

    /**
     * The operations that are a single command in the Raft log. Locking is excluded because it also waits for the
     * holder, and keepalives because they write nothing.
     */
    private static final Set<String> WRITES = Set.of(
            "write",
            "cas",
            "delete",
            "once",
            "add",
            "transfer",
            "publish",
            "roll-back",
            "own",
            "mark",
            "guarded",
            "allow",
            "lease-grant");

    private static final double NANOS = 1e9;

    /** The failovers of a run, in order. Empty if the workload has no suitable writes. */
    static List<Failover> of(List<Operation> calls) {
        List<Operation> writes = calls.stream()
                .filter(call -> call.outcome() == OpType.OK && isWrite(call))
                .toList();
        List<Failover> found = new ArrayList<>();
        for (Operation call : calls) {
            String fault = call.f().replaceFirst("^nemesis-", "");
            long struck = call.number("struck");
            long harmed = call.number("harmed");
            if (!writes.isEmpty() && harmed >= 0 && FAULTS.contains(fault)) {
                found.add(new Failover(fault, seconds(writes, struck, harmed)));
            }
        }
        return found;
    }

    private static @Nullable Double seconds(List<Operation> writes, long struck, long harmed) {
        long first = Long.MAX_VALUE;
        for (Operation write : writes) {
            if (write.begin().time() >= harmed && write.end() != null) {
                first = Math.min(first, write.end().time());
            }
        }
        return first == Long.MAX_VALUE ? null : (first - struck) / NANOS;
    }

    private static boolean isWrite(Operation call) {
        return WRITES.contains(call.f()) || (call.f().equals("txn") && appends(call.argument()));
    }

    /** Whether a list-append transaction contains an append. */
    private static boolean appends(@Nullable Object argument) {
        return argument instanceof List<?> operations
                && operations.stream()
                        .anyMatch(operation -> operation instanceof List<?> parts
                                && !parts.isEmpty()
                                && "append".equals(String.valueOf(parts.get(0))));
    }
}
