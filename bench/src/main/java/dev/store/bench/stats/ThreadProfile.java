package dev.store.bench.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CPU time, allocation and voluntary context switches of the threads of some processes. A thread that has exited is not counted.
 * Allocation is known for JVMs only.
 */
public final class ThreadProfile {
    public static final ThreadProfile EMPTY = new ThreadProfile(Map.of());

    /** Groups with a smaller share of the CPU time get no row, but count towards the total. */
    private static final double MIN_CPU_SHARE = 0.005;

    private final Map<Long, Usage> byThread;

    record Usage(String group, long cpuNanos, long allocatedBytes, long switches) {
        Usage plus(Usage other, int sign) {
            return new Usage(
                    group,
                    cpuNanos + sign * other.cpuNanos,
                    allocatedBytes + sign * other.allocatedBytes,
                    switches + sign * other.switches);
        }
    }

    ThreadProfile(Map<Long, Usage> byThread) {
        this.byThread = byThread;
    }

    /** Reads the counters of all threads of these processes. */
    public static ThreadProfile of(List<Long> pids) {
        Map<Long, Usage> threads = new HashMap<>();
        for (long pid : pids) {
            Map<Long, JavaThread> named = JavaThread.of(pid);
            try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                tasks.forEach(task -> read(task, named, threads));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot list the threads of process " + pid, e);
            }
        }
        return new ThreadProfile(threads);
    }

    private static void read(Path task, Map<Long, JavaThread> named, Map<Long, Usage> threads) {
        long id = Long.parseLong(task.getFileName().toString());
        try {
            JavaThread thread = named.getOrDefault(
                    id, new JavaThread(Files.readString(task.resolve("comm")).strip(), 0));
            String schedule = Files.readString(task.resolve("schedstat"));
            threads.put(
                    id,
                    new Usage(
                            thread.group(),
                            Long.parseLong(schedule.substring(0, schedule.indexOf(' '))),
                            thread.allocatedBytes(),
                            ProcFile.number(Files.readAllLines(task.resolve("status")), "voluntary_ctxt_switches")));
        } catch (IOException exited) {
            threads.remove(id);
        }
    }

    /** Returns how much the counters have risen since an earlier profile. */
    public ThreadProfile since(ThreadProfile earlier) {
        Map<Long, Usage> risen = new HashMap<>(byThread);
        earlier.byThread.forEach((id, before) -> risen.computeIfPresent(id, (same, now) -> now.plus(before, -1)));
        return new ThreadProfile(risen);
    }

    /** Returns a Markdown table with one row for each thread group, divided by a number of operations. */
    public String table(long operations) {
        Map<String, Usage> groups = new HashMap<>();
        byThread.values().forEach(usage -> groups.merge(usage.group, usage, (sum, more) -> sum.plus(more, 1)));
        Usage total = groups.values().stream().reduce(new Usage("total", 0, 0, 0), (sum, more) -> sum.plus(more, 1));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("threads", "CPU, µs", "allocated, KiB", "context switches"));
        Stream.concat(
                        groups.values().stream()
                                .filter(usage -> usage.cpuNanos >= MIN_CPU_SHARE * total.cpuNanos)
                                .sorted(Comparator.comparingLong(Usage::cpuNanos)
                                        .reversed()),
                        Stream.of(total))
                .forEach(usage -> rows.add(List.of(
                        usage.group,
                        format(usage.cpuNanos / 1e3 / operations),
                        format(usage.allocatedBytes / 1024.0 / operations),
                        format((double) usage.switches / operations))));
        return MarkdownTable.of(rows);
    }

    private static String format(double number) {
        return String.format(Locale.ROOT, "%.1f", number);
    }
}
