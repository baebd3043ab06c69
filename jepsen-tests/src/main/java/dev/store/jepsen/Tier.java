package dev.store.jepsen;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.WorkloadKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The values of {@code --tier}: which cells of the test matrix run, for how long and with how many seeds. A cell is one
 * pair of a workload and a group of faults.
 */
enum Tier {
    /** The cells that find the most bugs. Takes at most 12 minutes. */
    QUICK(15, 1),
    /**
     * Operator actions while applications keep running. Add {@code --keys} and {@code --clients} for a realistic size.
     */
    OPERATIONS(60, 1),
    /** All workloads with all faults, once. */
    FULL(20, 1),
    /** All workloads with all faults, with three seeds. */
    RELEASE(40, 3);

    private final int seconds;
    private final int seeds;

    Tier(int seconds, int seeds) {
        this.seconds = seconds;
        this.seeds = seeds;
    }

    /** The workload and fault group of a cell. */
    record Pair(WorkloadKind workload, FaultGroup faults) {
        @Override
        public String toString() {
            return workload.cliName() + ":" + faults.cliName();
        }
    }

    int seconds() {
        return seconds;
    }

    int seeds() {
        return seeds;
    }

    List<Pair> pairs() {
        if (this == QUICK) {
            return List.of(
                    new Pair(WorkloadKind.REGISTER, FaultGroup.KILL),
                    new Pair(WorkloadKind.REGISTER, FaultGroup.PARTITION),
                    new Pair(WorkloadKind.REGISTER, FaultGroup.STALE_LEADER),
                    new Pair(WorkloadKind.REGISTER, FaultGroup.POWER),
                    new Pair(WorkloadKind.APPEND, FaultGroup.PAUSE),
                    new Pair(WorkloadKind.APPEND, FaultGroup.PARTITION),
                    new Pair(WorkloadKind.SET, FaultGroup.KILL),
                    new Pair(WorkloadKind.BANK, FaultGroup.ROLLING),
                    new Pair(WorkloadKind.WATCH, FaultGroup.KILL),
                    new Pair(WorkloadKind.WATCH, FaultGroup.PARTITION),
                    new Pair(WorkloadKind.LEASE, FaultGroup.PAUSE),
                    new Pair(WorkloadKind.LOCK, FaultGroup.PARTITION),
                    new Pair(WorkloadKind.CURATOR, FaultGroup.CUT_OFF),
                    new Pair(WorkloadKind.ONCE, FaultGroup.KILL),
                    new Pair(WorkloadKind.ACCESS, FaultGroup.PARTITION));
        }
        if (this == OPERATIONS) {
            return Stream.of(
                            FaultGroup.ROLLING,
                            FaultGroup.MEMBERSHIP,
                            FaultGroup.MOVE,
                            FaultGroup.COPY,
                            FaultGroup.RESTORE,
                            FaultGroup.CLOCK,
                            FaultGroup.CLIENTS,
                            FaultGroup.LARGE)
                    .map(faults -> new Pair(WorkloadKind.APPLICATION, faults))
                    .toList();
        }
        List<Pair> all = new ArrayList<>();
        for (WorkloadKind workload : WorkloadKind.values()) {
            for (FaultGroup faults : FaultGroup.values()) {
                if (faults.inMatrix() && workload.suits(faults)) {
                    all.add(new Pair(workload, faults));
                }
            }
        }
        return mixed(all);
    }

    /**
     * Interleaves the cells, so that a matrix that is interrupted has covered all workloads and faults about equally.
     */
    private static List<Pair> mixed(List<Pair> all) {
        List<Pair> rest = new ArrayList<>(all);
        List<Pair> mixed = new ArrayList<>();
        Map<Object, Integer> had = new HashMap<>();
        while (!rest.isEmpty()) {
            Pair next = Collections.min(
                    rest,
                    Comparator.comparingInt(
                            pair -> had.getOrDefault(pair.workload(), 0) + had.getOrDefault(pair.faults(), 0)));
            rest.remove(next);
            mixed.add(next);
            had.merge(next.workload(), 1, Integer::sum);
            had.merge(next.faults(), 1, Integer::sum);
        }
        return mixed;
    }
}
