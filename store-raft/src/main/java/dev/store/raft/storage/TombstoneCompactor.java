package dev.store.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts a range of rows whose scans keep stepping over tombstones, like LevelDB's seek compaction. RocksDB compacts by size, and
 * tombstones are small, so a list of a few keys could otherwise pay for every key that was ever deleted beside them.
 *
 * <p>One counter sums the waste of all scans, and the scan that takes it over the threshold names the range. A range is thus chosen
 * in proportion to its waste. A pause after each compaction bounds their share of the time.
 */
final class TombstoneCompactor {
    /** A scan that skips fewer tombstones costs less than its request. */
    static final long MIN_SCAN_TOMBSTONES = 1_000;

    /** Skipping this many takes about as long as a small compaction. */
    static final long THRESHOLD = 500_000;

    private static final int PAUSE_FACTOR = 20;
    private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompactor.class);

    private final BiConsumer<byte[], byte[]> compact;
    private final Executor executor;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private long skipped;

    @GuardedBy("this")
    private boolean running;

    @GuardedBy("this")
    private long notBeforeNanos;

    TombstoneCompactor(BiConsumer<byte[], byte[]> compact, Executor executor, LongSupplier nanoTime) {
        this.compact = compact;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.notBeforeNanos = nanoTime.getAsLong();
    }

    /** Reports a finished scan of the rows {@code from <= key < to}. */
    void scanned(byte[] from, byte[] to, long rows, long tombstones) {
        // Rewriting a range of mostly live rows would cost much and save little.
        if (tombstones >= Math.max(MIN_SCAN_TOMBSTONES, rows) && isDue(tombstones)) {
            executor.execute(() -> run(from, to));
        }
    }

    private synchronized boolean isDue(long tombstones) {
        if (running || nanoTime.getAsLong() - notBeforeNanos < 0) {
            return false;
        }
        skipped += tombstones;
        running = skipped >= THRESHOLD;
        return running;
    }

    private void run(byte[] from, byte[] to) {
        long start = nanoTime.getAsLong();
        try {
            compact.accept(from, to);
        } catch (StorageException e) {
            // The store is closing, or BackgroundErrors reports the failure.
            LOG.debug("cannot compact tombstones", e);
        } finally {
            finished(start);
        }
    }

    private synchronized void finished(long startNanos) {
        long now = nanoTime.getAsLong();
        notBeforeNanos = now + PAUSE_FACTOR * (now - startNanos);
        skipped = 0;
        running = false;
    }
}
