package dev.store.bench.stats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the CPU time used by all processes of the machine. */
public final class SystemCpu {
    private static final int FIRST_IDLE_FIELD = 3;
    private static final int LAST_IDLE_FIELD = 4;
    /** Guest time is already included in the first two fields. */
    private static final int FIRST_GUEST_FIELD = 8;

    private SystemCpu() {}

    /** Returns the busy time of all cores since boot, in microseconds, or 0 if it is not available. */
    public static long busyMicros() {
        try {
            return busyMicros(Files.readAllLines(Path.of("/proc/stat")));
        } catch (IOException e) {
            return 0;
        }
    }

    /** Parses /proc/stat, whose fields are user, nice, system, idle, iowait, irq, softirq and steal, in clock ticks. */
    static long busyMicros(List<String> lines) {
        for (String line : lines) {
            if (line.startsWith("cpu ")) {
                String[] fields = line.substring(4).strip().split(" +", -1);
                long ticks = 0;
                for (int i = 0; i < Math.min(fields.length, FIRST_GUEST_FIELD); i++) {
                    ticks += i >= FIRST_IDLE_FIELD && i <= LAST_IDLE_FIELD ? 0 : Long.parseLong(fields[i]);
                }
                return ticks * 10_000;
            }
        }
        return 0;
    }
}
