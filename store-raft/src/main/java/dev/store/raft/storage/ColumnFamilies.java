package dev.store.raft.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database with its two column families: one for the {@linkplain OrderedStore#LOG revision log}, whose files
 * move down the levels without being rewritten, and one for all other rows (docs/adr/0016).
 */
final class ColumnFamilies implements AutoCloseable {
    private static final byte[] LOG_NAME = "log".getBytes(StandardCharsets.UTF_8);
    private static final byte[] LOG_START = {OrderedStore.LOG};
    private static final byte[] LOG_END = {OrderedStore.LOG + 1};
    private static final long MOVED_BYTES = 1 << 20;

    private final RocksDB db;
    private final ColumnFamilyHandle rows;
    private final ColumnFamilyHandle log;
    private final BackgroundErrors failures;

    private ColumnFamilies(RocksDB db, List<ColumnFamilyHandle> handles, Consumer<StorageException> onBackgroundError) {
        this.db = db;
        this.failures = new BackgroundErrors(db, onBackgroundError);
        this.rows = handles.get(0);
        this.log = handles.get(1);
    }

    /**
     * Opens or creates the database in a directory. A database from a version with a single column family is migrated.
     */
    static ColumnFamilies open(Path directory, RocksOptions options) throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        RocksDB db = RocksDB.open(
                options.database(),
                directory.toString(),
                List.of(
                        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.rows()),
                        new ColumnFamilyDescriptor(LOG_NAME, options.log())),
                handles);
        ColumnFamilies families = new ColumnFamilies(db, handles, options.onBackgroundError());
        try {
            families.moveLog();
        } catch (RocksDBException e) {
            families.close();
            throw e;
        }
        return families;
    }

    RocksDB db() {
        return db;
    }

    /** The column family of a row. */
    ColumnFamilyHandle of(byte[] key) {
        return key.length > 0 && key[0] == OrderedStore.LOG ? log : rows;
    }

    /** The column family of the rows {@code from <= key < to}. The range must not span both families. */
    ColumnFamilyHandle of(byte[] from, byte[] to) {
        if (Arrays.compareUnsigned(to, LOG_START) <= 0 || Arrays.compareUnsigned(from, LOG_END) >= 0) {
            return rows;
        }
        if (Arrays.compareUnsigned(from, LOG_START) >= 0 && Arrays.compareUnsigned(to, LOG_END) <= 0) {
            return log;
        }
        HexFormat hex = HexFormat.of();
        throw new IllegalArgumentException("interval: " + hex.formatHex(from) + " to " + hex.formatHex(to)
                + " (expected: rows of the log only, or none of them)");
    }

    /** The id of the revision log's column family. */
    int logFamily() {
        return log.getID();
    }

    /** Both families. They must be flushed together, or one would lag behind the other after a crash. */
    List<ColumnFamilyHandle> all() {
        return List.of(rows, log);
    }

    /**
     * Migrates revision log rows out of the default family, where a version with one family wrote them. They are
     * deleted there only after all have been copied, so the migration starts again after a crash.
     */
    private void moveLog() throws RocksDBException {
        try (Slice end = new Slice(LOG_END);
                ReadOptions reads = new ReadOptions().setIterateUpperBound(end);
                WriteOptions writes = new WriteOptions().setDisableWAL(true);
                RocksIterator found = db.newIterator(rows, reads);
                WriteBatch moved = new WriteBatch()) {
            found.seek(LOG_START);
            if (!found.isValid()) {
                found.status();
                return;
            }
            for (; found.isValid(); found.next()) {
                moved.put(log, found.key(), found.value());
                if (moved.getDataSize() >= MOVED_BYTES) {
                    db.write(writes, moved);
                    moved.clear();
                }
            }
            found.status();
            moved.deleteRange(rows, LOG_START, LOG_END);
            db.write(writes, moved);
            try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
                db.flush(flush, all());
            }
        }
    }

    @Override
    public void close() {
        failures.close();
        rows.close();
        log.close();
        db.close();
    }
}
