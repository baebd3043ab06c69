package dev.store.raft.storage;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.raft.NamedThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An {@link OrderedStore} on RocksDB. RocksDB's write-ahead log is disabled, because the Raft log serves that purpose.
 *
 * <p>A prefix of the batches survives a crash, because all column families are flushed atomically (docs/adr/0016).
 * Using a closed database crashes the JVM, and since RocksDB 7.0 the garbage collector frees no native objects. So
 * every use holds a reference, and releasing the last one closes the database.
 */
public final class RocksStore implements OrderedStore {
    private final ColumnFamilies families;
    private final RocksDB db;
    private final RocksOptions options;
    private final WriteOptions writeOptions;
    private final RocksReader latest;
    private final Consumer<String> onDamagedRead;

    /** Has a thread only while it works. */
    private final ExecutorService background = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new NamedThreads("storage-tombstones"),
            new ThreadPoolExecutor.DiscardPolicy());

    private final TombstoneCompactor tombstones = new TombstoneCompactor(this::reclaim, background, System::nanoTime);
    /** The reference count: one for being open, and one for each snapshot reader and running call. */
    private final AtomicInteger references = new AtomicInteger(1);

    private final AtomicInteger closed = new AtomicInteger();

    private RocksStore(ColumnFamilies families, RocksOptions options, Consumer<String> onDamagedRead) {
        this.onDamagedRead = onDamagedRead;
        this.families = families;
        this.db = families.db();
        this.options = options;
        this.writeOptions = new WriteOptions().setDisableWAL(true);
        this.latest = new RocksReader(this, families, new ReadOptions(), null);
    }

    /**
     * Opens or creates the database in a directory.
     *
     * @param onBackgroundError is called when RocksDB fails in the background; the process must then exit, because
     *     acknowledged writes may not reach the disk
     * @throws StorageException if the database cannot be opened
     */
    public static RocksStore open(Path directory, StorageOptions sizes, Consumer<String> onBackgroundError) {
        return open(directory, sizes, failure -> onBackgroundError.accept(failure.getMessage()), damage -> {});
    }

    /**
     * Like {@link #open(Path, StorageOptions, Consumer)}.
     *
     * @param onDamagedRead is called when a read meets damage, before that read fails
     */
    public static RocksStore open(
            Path directory,
            StorageOptions sizes,
            Consumer<StorageException> onBackgroundError,
            Consumer<String> onDamagedRead) {
        DatabaseFiles.requireManifestIfUsed(directory);
        RocksOptions options = new RocksOptions(sizes, onBackgroundError);
        try {
            return new RocksStore(ColumnFamilies.open(directory, options), options, onDamagedRead);
        } catch (RocksDBException e) {
            options.close();
            throw new StorageException("cannot open the database in " + directory, e);
        }
    }

    @Override
    public OrderedReader latest() {
        return latest;
    }

    @Override
    public OrderedReader snapshot() {
        acquire();
        Snapshot snapshot = db.getSnapshot();
        return new RocksReader(this, families, new ReadOptions().setSnapshot(snapshot), snapshot);
    }

    @Override
    public void write(WriteBatchBuffer writeBatch) {
        acquire();
        int rows = writeBatch.count();
        try (WriteBatch batch = batch(writeBatch)) {
            db.write(writeOptions, batch);
        } catch (RocksDBException e) {
            throw new StorageException("cannot write " + rows + " rows", e);
        } finally {
            release();
        }
    }

    /** A large batch is copied row by row, because serializing it whole would need twice its size on the heap. */
    private WriteBatch batch(WriteBatchBuffer writeBatch) {
        if (writeBatch.isOnePiece()) {
            return new WriteBatch(writeBatch.toByteArray(families.logFamily()));
        }
        WriteBatch batch = new WriteBatch();
        try {
            writeBatch.drainTo(new BatchRows(families, batch));
            return batch;
        } catch (StorageException e) {
            batch.close();
            throw e;
        }
    }

    private record BatchRows(ColumnFamilies families, WriteBatch batch) implements WriteBatchBuffer.Visitor {
        @Override
        public void put(byte[] key, byte[] value) {
            try {
                batch.put(families.of(key), key, value);
            } catch (RocksDBException e) {
                throw new StorageException("cannot add a row to a batch", e);
            }
        }

        @Override
        public void delete(byte[] key) {
            try {
                batch.delete(families.of(key), key);
            } catch (RocksDBException e) {
                throw new StorageException("cannot add a deletion to a batch", e);
            }
        }
    }

    @Override
    public void flush() {
        acquire();
        try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
            db.flush(flush, families.all());
        } catch (RocksDBException e) {
            throw new StorageException("cannot flush", e);
        } finally {
            release();
        }
    }

    @Override
    public void checkpoint(Path directory) {
        acquire();
        try {
            Checkpoints.create(db, directory);
        } catch (RocksDBException | IOException e) {
            throw new StorageException("cannot create a checkpoint in " + directory, e);
        } finally {
            release();
        }
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        acquire();
        // An exclusive manual compaction would pause RocksDB's automatic compactions until writes stall.
        try (CompactRangeOptions range = new CompactRangeOptions().setExclusiveManualCompaction(false)) {
            // A file that is only moved to the last level would keep its tombstones.
            range.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            db.compactRange(families.of(from, to), from, to, range);
        } catch (RocksDBException e) {
            throw new StorageException("cannot reclaim space", e);
        } finally {
            release();
        }
    }

    @Override
    public Stats stats() {
        acquire();
        try {
            return new Stats(
                    db.getAggregatedLongProperty("rocksdb.total-sst-files-size")
                            + db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"),
                    db.getAggregatedLongProperty("rocksdb.estimate-live-data-size"),
                    db.getAggregatedLongProperty("rocksdb.estimate-num-keys"));
        } catch (RocksDBException e) {
            throw new StorageException("cannot read the storage statistics", e);
        } finally {
            release();
        }
    }

    @Override
    public void close() {
        if (closed.getAndSet(1) == 0) {
            // A compaction of tombstones holds a reference, and so the lock on the directory.
            background.shutdown();
            if (!background.isTerminated()) {
                db.cancelAllBackgroundWork(false);
                Uninterruptibles.awaitTerminationUninterruptibly(background);
            }
            release();
        }
    }

    TombstoneCompactor tombstones() {
        return tombstones;
    }

    /** The number of tombstones that the current thread has skipped so far. The caller must hold a reference. */
    long skippedTombstones() {
        try (PerfContext counters = db.getPerfContext()) {
            return counters.getInternalDeleteSkippedCount();
        }
    }

    /** Converts a failed read into its exception, and reports any damage. */
    RuntimeException readFailure(String what, RocksDBException e) {
        RuntimeException failure = MemoryOnly.failure(what, e);
        String damage = DamageException.describe(failure);
        if (damage != null) {
            onDamagedRead.accept(damage);
        }
        return failure;
    }

    /** Acquires a reference. Throws if the database is closed, where RocksDB would crash the process. */
    void acquire() {
        int seen = references.get();
        while (seen > 0) {
            if (references.compareAndSet(seen, seen + 1)) {
                return;
            }
            seen = references.get();
        }
        throw new StorageException("the database is closed", null);
    }

    /** Releases a reference. The last release closes the database. */
    void release() {
        if (references.decrementAndGet() == 0) {
            latest.closeOptions();
            writeOptions.close();
            families.close();
            options.close();
        }
    }
}
