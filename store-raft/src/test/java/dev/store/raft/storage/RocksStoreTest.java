package dev.store.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Tests {@link RocksStore}. */
class RocksStoreTest {
    /** Small enough that a few hundred batches are flushed several times. */
    private static final StorageOptions SMALL = new StorageOptions(1 << 20, 1 << 17, 2);

    @TempDir
    Path directory;

    @Test
    void rowsOfTheLogAndOthersAreWrittenReadAndDeletedInOneBatch() {
        try (RocksStore store = open(directory)) {
            write(store, writeBatch -> {
                writeBatch.put(bytes("a1"), bytes("one"));
                writeBatch.put(bytes("r1"), bytes("two"));
                writeBatch.put(bytes("r2"), bytes("x".repeat(300)));
                writeBatch.put(bytes("s1"), bytes("four"));
            });
            write(store, writeBatch -> {
                writeBatch.delete(bytes("r1"));
                writeBatch.delete(bytes("s1"));
                writeBatch.put(bytes("r3"), new byte[0]);
            });

            assertThat(get(store, "a1")).isEqualTo("one");
            assertThat(get(store, "r1")).isNull();
            assertThat(get(store, "r2")).hasSize(300);
            assertThat(get(store, "r3")).isEmpty();
            assertThat(get(store, "s1")).isNull();
            assertThat(keys(store, "a", "r")).containsExactly("a1");
            assertThat(keys(store, "r", "s")).containsExactly("r2", "r3");
            assertThat(keys(store, "s", "t")).isEmpty();
            assertThat(store.stats().estimatedRows()).isPositive();
        }
    }

    @Test
    void aThreadThatMustNotWaitForTheDiskReadsOnlyWhatIsInMemory() {
        try (RocksStore store = open(directory)) {
            write(store, writeBatch -> writeBatch.put(bytes("a1"), bytes("one")));
            assertThat(MemoryOnly.<String>read(() -> get(store, "a1"))).isEqualTo("one");
            store.flush();
        }
        try (RocksStore store = open(directory);
                OrderedReader snapshot = store.snapshot()) {
            assertThatThrownBy(() -> MemoryOnly.read(() -> get(store, "a1"))).isInstanceOf(NotInMemoryException.class);
            assertThatThrownBy(() -> MemoryOnly.read(() -> snapshot.get(bytes("a1"))))
                    .isInstanceOf(NotInMemoryException.class);
            assertThatThrownBy(() -> MemoryOnly.read(() -> keys(store, "a", "b")))
                    .isInstanceOf(NotInMemoryException.class);

            assertThat(get(store, "a1")).isEqualTo("one");
            assertThat(MemoryOnly.<String>read(() -> get(store, "a1"))).isEqualTo("one");
            assertThat(MemoryOnly.read(() -> keys(store, "a", "b"))).containsExactly("a1");
        }
    }

    @Test
    void theBloomFilterOfAFileWithManyRowsStaysInMemory() {
        StorageOptions sizes = new StorageOptions(4 << 20, 64 << 20, 2);
        try (RocksStore store = RocksStore.open(directory, sizes, problem -> {})) {
            write(store, writeBatch -> {
                for (int i = 100_000; i < 600_000; i++) {
                    writeBatch.put(bytes("a" + i), new byte[0]);
                }
            });
            // Only the filters of level 0 are pinned.
            store.reclaim(bytes("a"), bytes("b"));
        }
        try (RocksStore store = RocksStore.open(directory, sizes, problem -> {})) {
            assertThat(get(store, "a2")).isNull();
            assertThat(MemoryOnly.<String>read(() -> get(store, "a5"))).isNull();
        }
    }

    @Test
    void equalRowsAreEqualImagesWhereverTheyAreKept() {
        WriteBatchBuffer writeBatch = new WriteBatchBuffer();
        writeBatch.put(bytes("r1"), bytes("v"));
        int checksum = writeBatch.checksum();

        assertThat(writeBatch.toByteArray(1)).hasSize((int) writeBatch.sizeBytes() + 1);
        assertThat(writeBatch.checksum()).isEqualTo(checksum);
        assertThatThrownBy(() -> writeBatch.toByteArray(128)).hasMessageContaining("128");
    }

    @Test
    void aBatchMayHoldManyRowsOfTheLogBetweenOthers() {
        try (RocksStore store = open(directory)) {
            write(store, writeBatch -> {
                for (int i = 0; i < 1_000; i++) {
                    writeBatch.put(bytes("a" + i), bytes("of a " + i));
                    writeBatch.put(bytes("r" + i), bytes("of r " + i));
                }
                writeBatch.delete(bytes("r500"));
            });

            assertThat(keys(store, "a", "b")).hasSize(1_000);
            assertThat(keys(store, "r", "s")).hasSize(999).doesNotContain("r500");
            assertThat(get(store, "r999")).isEqualTo("of r 999");
            assertThat(get(store, "a999")).isEqualTo("of a 999");
        }
    }

    @Test
    void anIntervalFromOtherRowsIntoTheLogIsRefused() {
        try (RocksStore store = open(directory)) {
            for (String[] interval : new String[][] {{"a", "r1"}, {"r1", "t"}, {"q", "s"}, {"", "z"}}) {
                assertThatThrownBy(() -> keys(store, interval[0], interval[1]))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("interval");
            }
        }
    }

    /** Without a write-ahead log or atomic flush, each family would come back at its own last flush. */
    @Test
    void afterACrashBothFamiliesHoldTheSameBatches() throws Exception {
        Path crashed = directory.resolve("crashed");
        Path running = directory.resolve("running");
        try (RocksOptions options = new RocksOptions(SMALL, problem -> {});
                ColumnFamilies families = ColumnFamilies.open(running, options)) {
            WriteBatchBuffer writeBatch = new WriteBatchBuffer();
            for (int i = 1; i <= 2_000; i++) {
                writeBatch.clear();
                writeBatch.put(bytes("a"), ByteBuffer.allocate(400).putInt(i).array());
                writeBatch.put(numbered(i), new byte[10]);
                write(families, writeBatch);
            }
            families.db().pauseBackgroundWork();
            copy(running, crashed);
            families.db().continueBackgroundWork();
        }

        try (RocksStore store = open(crashed)) {
            byte[] newest = store.latest().get(bytes("a"));
            assertThat(newest).isNotNull();
            int applied = ByteBuffer.wrap(newest).getInt();
            assertThat(applied).isBetween(1, 1_999);
            assertThat(keys(store, "r", "s")).hasSize(applied);
        }
    }

    @Test
    void filesOfTheLogGoDownTheLevelsWithoutBeingWrittenAgain() throws Exception {
        try (RocksOptions options = new RocksOptions(SMALL, problem -> {});
                ColumnFamilies families = ColumnFamilies.open(directory, options)) {
            ColumnFamilyHandle log = families.of(numbered(0));
            for (int i = 1; i < 100_000 && !reachedALowerLevel(families.db(), log); i++) {
                WriteBatchBuffer writeBatch = new WriteBatchBuffer();
                writeBatch.put(bytes("a" + i % 100), new byte[100]);
                for (int row = 0; row < 20; row++) {
                    writeBatch.put(numbered(20 * i + row), new byte[300]);
                }
                write(families, writeBatch);
            }

            Map<String, String> metrics = families.db().getMapProperty(log, "rocksdb.cfstats");
            assertThat(reachedALowerLevel(families.db(), log)).isTrue();
            assertThat(metrics.get("compaction.Sum.WriteGB")).isEqualTo(metrics.get("compaction.L0.WriteGB"));
        }
    }

    @Test
    void aDatabaseWithOneFamilyIsMigrated() throws Exception {
        int rows = 3_000;
        try (Options options = new Options().setCreateIfMissing(true);
                RocksDB old = RocksDB.open(options, directory.toString())) {
            old.put(bytes("a"), bytes("before"));
            for (int i = 0; i < rows; i++) {
                old.put(numbered(i), bytes("value " + "x".repeat(1_000)));
            }
            old.put(bytes("s"), bytes("behind"));
        }

        for (int opened = 0; opened < 2; opened++) {
            try (RocksStore store = open(directory)) {
                assertThat(get(store, "a")).isEqualTo("before");
                assertThat(get(store, "s")).isEqualTo("behind");
                assertThat(keys(store, "r", "s")).hasSize(rows);
            }
        }
        assertThat(othersIn(directory)).isEqualTo(2);
    }

    @Test
    void theMigrationRestartsAfterACrash() throws Exception {
        try (Options options = new Options().setCreateIfMissing(true);
                RocksDB old = RocksDB.open(options, directory.toString())) {
            old.put(numbered(1), bytes("one"));
            old.put(numbered(2), bytes("two"));
        }
        try (RocksStore store = open(directory)) {
            assertThat(keys(store, "r", "s")).hasSize(2);
        }
        // The state after the copies have reached the disk, but the deletion has not.
        try (RocksOptions options = new RocksOptions(SMALL, problem -> {});
                ColumnFamilies families = ColumnFamilies.open(directory, options)) {
            families.db().put(numbered(1), bytes("one"));
            families.db().put(numbered(2), bytes("two"));
        }

        try (RocksStore store = open(directory)) {
            assertThat(keys(store, "r", "s")).hasSize(2);
        }
        assertThat(othersIn(directory)).isZero();
    }

    private static boolean reachedALowerLevel(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
        String name = new String(family.getName(), UTF_8);
        return db.getLiveFilesMetaData().stream()
                .anyMatch(file -> file.level() > 0 && new String(file.columnFamilyName(), UTF_8).equals(name));
    }

    private static void write(ColumnFamilies families, WriteBatchBuffer writeBatch) throws RocksDBException {
        try (WriteOptions writes = new WriteOptions().setDisableWAL(true);
                WriteBatch batch = new WriteBatch(writeBatch.toByteArray(families.logFamily()))) {
            families.db().write(writes, batch);
        }
    }

    /** The number of rows in the default family. */
    private static int othersIn(Path directory) throws RocksDBException {
        try (RocksOptions options = new RocksOptions(SMALL, problem -> {});
                ColumnFamilies families = ColumnFamilies.open(directory, options);
                ReadOptions reads = new ReadOptions();
                RocksIterator found = families.db().newIterator(reads)) {
            int count = 0;
            for (found.seekToFirst(); found.isValid(); found.next()) {
                count++;
            }
            return count;
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static RocksStore open(Path directory) {
        return RocksStore.open(directory, SMALL, problem -> {
            throw new AssertionError(problem);
        });
    }

    private static void write(RocksStore store, Consumer<WriteBatchBuffer> rows) {
        WriteBatchBuffer writeBatch = new WriteBatchBuffer();
        rows.accept(writeBatch);
        store.write(writeBatch);
    }

    private static @Nullable String get(RocksStore store, String key) {
        byte[] value = store.latest().get(bytes(key));
        return value == null ? null : new String(value, UTF_8);
    }

    private static List<String> keys(RocksStore store, String from, String to) {
        List<String> keys = new ArrayList<>();
        try (OrderedReader reader = store.snapshot();
                RowCursor cursor = reader.cursor(bytes(from), bytes(to))) {
            for (boolean valid = cursor.first(); valid; valid = cursor.next()) {
                keys.add(new String(cursor.key(), UTF_8));
            }
        }
        return keys;
    }

    private static byte[] numbered(int number) {
        return ByteBuffer.allocate(5).put(OrderedStore.LOG).putInt(number).array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
