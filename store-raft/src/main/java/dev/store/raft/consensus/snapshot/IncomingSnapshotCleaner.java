package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the leftovers of interrupted incoming snapshot transfers. Ratis 3.3.1 creates a directory for each transfer,
 * and abandons it when the transfer fails. A follower on an unreliable network would fill its disk with partial
 * snapshots.
 */
public final class IncomingSnapshotCleaner {
    /** How long a directory may stay unchanged. It is longer than Ratis' timeout for a chunk. */
    static final long STALE_AFTER_NANOS = 60_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshotCleaner.class);
    /** The directory prefix that Ratis' SnapshotManager uses. */
    static final String PREFIX = "snapshot-";

    private final Path directory;
    private final LongSupplier nanos;
    private Map<Path, SizeSample> seen = Map.of();

    /** The size of a directory, and when that size was first seen. */
    private record SizeSample(long bytes, long atNanos) {}

    public IncomingSnapshotCleaner(Path dataDirectory, LongSupplier nanos) {
        this.directory = dataDirectory.resolve("snapshots-tmp");
        this.nanos = nanos;
    }

    /**
     * Deletes directories that have stopped growing. It does so at once if another one is growing, because only one
     * transfer can be active. Called periodically.
     */
    public void cleanUp() {
        long now = nanos.getAsLong();
        Map<Path, SizeSample> found = new HashMap<>();
        boolean grown = false;
        try {
            for (Path entry : Directories.list(directory)) {
                if (entry.getFileName().toString().startsWith(PREFIX)) {
                    long bytes = Directories.bytes(entry);
                    SizeSample before = seen.get(entry);
                    if (before != null && before.bytes() == bytes) {
                        found.put(entry, before);
                    } else {
                        found.put(entry, new SizeSample(bytes, now));
                        grown |= bytes > 0;
                    }
                }
            }
            long timeout = grown ? 0 : STALE_AFTER_NANOS;
            for (Map.Entry<Path, SizeSample> entry : Map.copyOf(found).entrySet()) {
                if (now - entry.getValue().atNanos() > timeout) {
                    Directories.delete(entry.getKey());
                    found.remove(entry.getKey());
                    LOG.info(
                            "snapshot transfer from another member was interrupted after {} bytes: deleted {}",
                            entry.getValue().bytes(),
                            entry.getKey());
                }
            }
        } catch (IOException e) {
            // Ratis moves a directory away when its transfer is complete.
            LOG.debug("{}: {}", directory, e.toString());
        }
        seen = found;
    }
}
