package dev.store.raft.storage;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** Reads a {@link RocksStore}, either at a snapshot or at the latest state. */
final class RocksReader implements OrderedReader {
    private final RocksStore store;
    private final ColumnFamilies families;
    private final ReadOptions options;
    private final @Nullable Snapshot snapshot;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** The read options for threads that must not read files. Created on first use. */
    private volatile @Nullable ReadOptions inMemory;

    RocksReader(RocksStore store, ColumnFamilies families, ReadOptions options, @Nullable Snapshot snapshot) {
        this.store = store;
        this.families = families;
        this.options = options;
        this.snapshot = snapshot;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        store.acquire();
        try {
            return families.db().get(families.of(key), MemoryOnly.isActive() ? inMemory() : options, key);
        } catch (RocksDBException e) {
            throw store.readFailure("cannot read a row", e);
        } finally {
            store.release();
        }
    }

    private ReadOptions inMemory() {
        ReadOptions known = inMemory;
        return known == null ? makeInMemory() : known;
    }

    private synchronized ReadOptions makeInMemory() {
        ReadOptions made = inMemory;
        if (made == null) {
            made = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
            if (snapshot != null) {
                made.setSnapshot(snapshot);
            }
            inMemory = made;
        }
        return made;
    }

    /** Frees the read options. No read may follow. */
    void closeOptions() {
        options.close();
        ReadOptions made = inMemory;
        if (made != null) {
            made.close();
        }
    }

    @Override
    public RowCursor cursor(byte[] from, byte[] to) {
        ColumnFamilyHandle family = families.of(from, to);
        store.acquire();
        return new RocksCursor(store, families.db(), family, snapshot, from, to);
    }

    @Override
    public void close() {
        if (snapshot != null && closed.compareAndSet(false, true)) {
            closeOptions();
            families.db().releaseSnapshot(snapshot);
            snapshot.close();
            store.release();
        }
    }
}
