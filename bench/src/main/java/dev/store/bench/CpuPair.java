package dev.store.bench;

import dev.store.harness.Shell;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Gives each of two groups of processes a CPU of its own. It needs Linux and {@code taskset}. */
final class CpuPair {
    private final List<Integer> cpus;
    private int turn;

    /** Uses the first two CPUs of a list such as {@code 0,2-5}. */
    CpuPair(String list) {
        cpus = Arrays.stream(list.split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToInt(ends ->
                        IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1])))
                .limit(2)
                .boxed()
                .toList();
        if (cpus.size() < 2) {
            throw new IllegalArgumentException("usable CPUs: only number " + list + " (expected: two)");
        }
    }

    /** Returns the list of the CPUs that a process may use. */
    static String affinity(long pid) {
        String output = Shell.run("taskset", "--cpu-list", "--pid", Long.toString(pid));
        return output.substring(output.lastIndexOf(':') + 1).strip();
    }

    /** Moves each group to the CPU that the other got in the previous call. */
    void swap(List<Long> first, List<Long> second) {
        turn = 1 - turn;
        // The groups are of equal size. Moving one process of each in turn keeps both CPUs busy.
        for (int i = 0; i < first.size(); i++) {
            pin(first.get(i), cpus.get(turn));
            pin(second.get(i), cpus.get(1 - turn));
        }
    }

    private static void pin(long pid, int cpu) {
        String[] command = {"taskset", "--all-tasks", "--cpu-list", "--pid", Integer.toString(cpu), Long.toString(pid)};
        // The command fails if a thread exits while it runs.
        for (int attempt = 0; attempt < 3; attempt++) {
            if (Shell.succeeds(command)) {
                return;
            }
        }
        var _ = Shell.run(command);
    }
}
