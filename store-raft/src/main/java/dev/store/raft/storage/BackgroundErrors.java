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
 * Reports a failed background flush or compaction of RocksDB.
 *
 * <p>It polls instead of registering a listener, because no RocksDB thread may ever enter the JVM. Process exit waits
 * for these threads ({@code JoinThreadsOnExit} in RocksDB's env_posix.cc), and one that is inside the JVM by then never
 * returns. The node would hang with its ports open. Also, rocksdbjni 11.8.1 does not know the error reasons of a flush
 * without a write-ahead log.
 */
final class BackgroundErrors implements AutoCloseable {
    private static final long EVERY_MILLIS = 1_000;
    private static final String FAILED =
            "background error of the storage (is the disk full or damaged? See the file LOG in the database directory)";
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("storage-errors"));

    private final RocksDB db;
    private final Consumer<StorageException> listener;
    private final ScheduledFuture<?> polling;
    private boolean closed;

    /** Starts polling. This object must be closed before the database. */
    BackgroundErrors(RocksDB db, Consumer<StorageException> listener) {
        this.db = db;
        this.listener = listener;
        this.polling = TIMER.scheduleWithFixedDelay(this::poll, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        StorageException error = error();
        if (error != null) {
            polling.cancel(false);
            listener.accept(error);
        }
    }

    private synchronized @Nullable StorageException error() {
        try {
            // A closed database would crash the process.
            return closed || db.getLongProperty("rocksdb.background-errors") == 0 ? null : cause();
        } catch (RocksDBException e) {
            return null;
        }
    }

    /** RocksDB reports the cause only to a writer, so this writes an empty batch. */
    private StorageException cause() {
        try (WriteOptions options = new WriteOptions();
                WriteBatch nothing = new WriteBatch()) {
            db.write(options.setDisableWAL(true).setNoSlowdown(true), nothing);
            return new StorageException(FAILED, null);
        } catch (RocksDBException e) {
            return new StorageException(FAILED, e);
        }
    }

    @Override
    public void close() {
        polling.cancel(false);
        synchronized (this) {
            closed = true;
        }
    }
}
