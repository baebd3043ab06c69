package dev.store.raft.storage;

import dev.store.raft.NamedThreads;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Tells when a flush or a compaction of RocksDB has failed.
 *
 * <p>It asks, because no thread of RocksDB may ever enter the JVM, as it would for a listener: the end of the process waits for these
 * threads ({@code JoinThreadsOnExit} in its env_posix.cc), and one that is in the JVM by then never comes back. The node would hang
 * with its ports open. Besides, rocksdbjni 11.8.1 does not know the reasons that a flush has without a write-ahead log.
 */
final class BackgroundErrors implements AutoCloseable {
    private static final long EVERY_MILLIS = 1_000;
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("storage-errors"));

    private final RocksDB db;
    private final Consumer<String> listener;
    private final ScheduledFuture<?> looks;
    private boolean closed;

    /** Looks until it is closed, which must come before the database is. */
    BackgroundErrors(RocksDB db, Consumer<String> listener) {
        this.db = db;
        this.listener = listener;
        this.looks = TIMER.scheduleWithFixedDelay(this::look, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        String error = error();
        if (error != null) {
            looks.cancel(false);
            listener.accept("background error of the storage: " + error
                    + "; is the disk full or damaged? The file LOG of the database says more");
        }
    }

    private synchronized @Nullable String error() {
        try {
            // A closed database would crash the process.
            return closed || db.getLongProperty("rocksdb.background-errors") == 0 ? null : cause();
        } catch (RocksDBException e) {
            return null;
        }
    }

    /** RocksDB names it only to who writes; this writes nothing. */
    private String cause() {
        try (WriteOptions options = new WriteOptions();
                WriteBatch nothing = new WriteBatch()) {
            db.write(options.setDisableWAL(true).setNoSlowdown(true), nothing);
            return "its files could not be written";
        } catch (RocksDBException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Override
    public void close() {
        looks.cancel(false);
        synchronized (this) {
            closed = true;
        }
    }
}
