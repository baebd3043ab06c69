package dev.store.bench.stats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the number of bytes that all processes have written to a block device since boot.
 *
 * <p>The kernel's per-process counter would be more specific. But page caches hold large folios, and that counter
 * charges a whole folio (such as 2 MiB) for a write of a few bytes.
 */
public final class DiskStats {
    private static final long SECTOR_BYTES = 512;

    private DiskStats() {}

    /** Returns the count for the device that holds a path, or 0 if it is not available. */
    public static long writtenBytes(Path path) {
        try {
            long device = ((Number) Files.getAttribute(path, "unix:dev")).longValue();
            return written(Files.readAllLines(Path.of("/proc/diskstats")), device);
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return 0;
        }
    }

    /**
     * Parses /proc/diskstats. A line has major, minor and name, followed by counters; the seventh is sectors written.
     */
    static long written(List<String> lines, long device) {
        // The encoding of dev_t in makedev(3).
        long major = (device >>> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
        for (String line : lines) {
            String[] fields = line.strip().split(" +", -1);
            if (fields.length > 9 && Long.parseLong(fields[0]) == major && Long.parseLong(fields[1]) == minor) {
                return Long.parseLong(fields[9]) * SECTOR_BYTES;
            }
        }
        return 0;
    }
}
