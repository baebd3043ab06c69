package dev.store.raft.consensus;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Flushes the state to disk when a burst of writes has ended, so that a restart after a crash has little to replay. RocksDB flushes only a
 * full memtable, and a cold JVM needs seconds to apply that much of the log again.
 *
 * <p>A snapshot would flush too, but it would also purge the log, displace an older snapshot, and make the continuous backup upload early.
 * Only the background thread uses this class.
 */
final class FlushSchedule {
    /** How often to call {@link #check}. */
    static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Fewer bytes of entries are replayed quickly. */
    static final long MIN_BYTES = 64 << 10;

    /** The fewest checks between two flushes. Each flush writes small files, which RocksDB must compact. */
    static final int MIN_CHECKS = 15;

    /** A burst has ended when an interval has at most one in this many of the bytes of its busiest interval. */
    private static final int CALM_RATIO = 8;

    private final LongSupplier bytesApplied;
    private final Runnable flush;
    private long bytesAtCheck;
    private long bytesAtFlush;
    private long peakBytes;
    private long checksSinceFlush = MIN_CHECKS;

    /** @param bytesApplied the bytes of entries applied since startup */
    FlushSchedule(LongSupplier bytesApplied, Runnable flush) {
        this.bytesApplied = bytesApplied;
        this.flush = flush;
    }

    /** Flushes if that is due, and may then block on disk I/O. */
    void check() {
        long bytes = bytesApplied.getAsLong();
        long recentBytes = bytes - bytesAtCheck;
        bytesAtCheck = bytes;
        peakBytes = Math.max(peakBytes, recentBytes);
        checksSinceFlush++;
        if (bytes - bytesAtFlush >= MIN_BYTES
                && recentBytes <= peakBytes / CALM_RATIO
                && checksSinceFlush >= MIN_CHECKS) {
            bytesAtFlush = bytes;
            peakBytes = 0;
            checksSinceFlush = 0;
            flush.run();
        }
    }
}
