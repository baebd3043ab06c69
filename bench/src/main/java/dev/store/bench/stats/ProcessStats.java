package dev.store.bench.stats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The CPU time and memory usage of a set of processes, read from /proc.
 *
 * @param cpuMicros the total user and system CPU time, in microseconds
 * @param residentBytes the resident set size (RSS) of the largest process
 * @param peakResidentBytes the highest peak RSS of any of the processes
 */
public record ProcessStats(long cpuMicros, long residentBytes, long peakResidentBytes) {
    /** The value for processes that cannot be observed. */
    public static final ProcessStats NONE = new ProcessStats(0, 0, 0);

    /** Returns the current usage of these processes, or {@link #NONE} if the list is empty. */
    public static ProcessStats of(List<Long> pids) {
        ProcessStats sum = NONE;
        for (long pid : pids) {
            sum = sum.plus(read(Path.of("/proc", Long.toString(pid))));
        }
        return sum;
    }

    /** Returns the current usage of this process. */
    public static ProcessStats ofSelf() {
        return of(List.of(ProcessHandle.current().pid()));
    }

    /** Returns the largest anonymous resident memory of these processes: the part that is not mapped from files. */
    public static long anonymousBytes(List<Long> pids) {
        long largest = 0;
        for (long pid : pids) {
            Path status = Path.of("/proc", Long.toString(pid), "status");
            try {
                largest = Math.max(largest, ProcFile.number(Files.readAllLines(status), "RssAnon") * 1024);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + status, e);
            }
        }
        return largest;
    }

    /** Returns the CPU time used since an earlier reading, with the current memory usage. */
    public ProcessStats since(ProcessStats earlier) {
        return new ProcessStats(cpuMicros - earlier.cpuMicros, residentBytes, peakResidentBytes);
    }

    private ProcessStats plus(ProcessStats other) {
        return new ProcessStats(
                cpuMicros + other.cpuMicros,
                Math.max(residentBytes, other.residentBytes),
                Math.max(peakResidentBytes, other.peakResidentBytes));
    }

    private static ProcessStats read(Path process) {
        try {
            List<String> status = Files.readAllLines(process.resolve("status"));
            return new ProcessStats(
                    ProcFile.cpuMicros(Files.readString(process.resolve("stat"))),
                    ProcFile.number(status, "VmRSS") * 1024,
                    ProcFile.number(status, "VmHWM") * 1024);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource usage from " + process, e);
        }
    }
}
