package dev.store.raft.storage;

import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.AbstractImmutableNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/** The RocksDB options and their native objects. They must stay open for as long as the database is open. */
final class RocksOptions implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    private static final int LEVEL_0_FILES = 4;

    /**
     * Smaller blocks, or weaker compression of the last level, make no put or get cheaper, even with a million keys.
     */
    private static final int BLOCK_BYTES = 16 << 10;

    /**
     * The format of table files, which a new RocksDB must not raise by itself. Members of the previous release read these
     * files, in a snapshot or after a rollback.
     */
    private static final int TABLE_FORMAT = 7;

    /**
     * The smallest shard of the block cache. RocksDB's default is 512 KiB, and a Bloom filter that does not fit into its shard is
     * read from its file for every lookup.
     */
    private static final long CACHE_SHARD_BYTES = 16 << 20;

    private final StorageOptions sizes;
    private final Consumer<StorageException> onBackgroundError;
    private final Cache cache;
    private final WriteBufferManager buffers;
    private final BloomFilter filter = new BloomFilter(10);
    private final CompressionOptions fastCompression = new CompressionOptions().setLevel(1);
    private final DBOptions database;
    private final ColumnFamilyOptions rows;
    private final ColumnFamilyOptions log;

    RocksOptions(StorageOptions sizes, Consumer<StorageException> onBackgroundError) {
        this.sizes = sizes;
        this.onBackgroundError = onBackgroundError;
        long shards = Long.highestOneBit(Math.max(1, sizes.blockCacheBytes() / CACHE_SHARD_BYTES));
        this.cache = new LRUCache(sizes.blockCacheBytes(), Long.numberOfTrailingZeros(shards));
        this.buffers = new WriteBufferManager(sizes.writeBufferBytes() * 3, cache);
        // No listener, logger or comparator in Java: see BackgroundErrors.
        this.database = new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without a write-ahead log, both column families must be flushed atomically (docs/adr/0016).
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setWriteBufferManager(buffers)
                .setMaxBackgroundJobs(sizes.backgroundJobs())
                .setBytesPerSync(1 << 20)
                .setKeepLogFileNum(3)
                .setMaxLogFileSize(4 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0);
        this.rows = family(table().setFilterPolicy(filter))
                // Each put first reads its key, which is seldom in the memtable. The filter takes a fiftieth of the
                // memtable's size.
                .setMemtablePrefixBloomSizeRatio(0.02)
                .setMemtableWholeKeyFiltering(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION);
        // All levels use the same compression, or no file could move down a level without being rewritten. Lookups are
        // for keys that exist, so a Bloom filter would only cost memory.
        this.log = family(table())
                .setCompressionType(CompressionType.ZSTD_COMPRESSION)
                .setCompressionOptions(fastCompression);
    }

    DBOptions database() {
        return database;
    }

    /** The listener for RocksDB's background errors. */
    Consumer<StorageException> onBackgroundError() {
        return onBackgroundError;
    }

    /** The options for rows that are written in any key order. */
    ColumnFamilyOptions rows() {
        return rows;
    }

    /** The options for the revision log, whose keys rise. */
    ColumnFamilyOptions log() {
        return log;
    }

    private BlockBasedTableConfig table() {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private ColumnFamilyOptions family(BlockBasedTableConfig table) {
        // The two families share the memtable budget.
        long memtable = sizes.writeBufferBytes() / 2;
        return new ColumnFamilyOptions()
                .setTableFormatConfig(table)
                .setWriteBufferSize(memtable)
                .setMaxWriteBufferNumber(3)
                .setLevelCompactionDynamicLevelBytes(true)
                // Every level-0 file spans all tables, so compacting it rewrites the whole next level. That level is
                // therefore kept as small as level 0. Below it, files are compacted one at a time.
                .setMaxBytesForLevelBase(LEVEL_0_FILES * memtable)
                .setTargetFileSizeBase(memtable)
                .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES);
    }

    @Override
    public void close() {
        List.<AbstractImmutableNativeReference>of(database, rows, log, fastCompression, filter, buffers, cache)
                .forEach(AbstractImmutableNativeReference::close);
    }
}
