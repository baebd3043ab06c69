package dev.store.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that scans do not keep paying for deleted rows. */
class TombstoneCompactorTest {
    private static final int DELETED = 20_000;
    private static final byte[] FROM = {'c'};
    private static final byte[] TO = {'d'};

    @TempDir
    Path directory;

    @Test
    @Timeout(60)
    void repeatedScansRemoveTheTombstonesInTheirWay() {
        try (RocksStore store = withTombstones()) {
            long skipped = scan(store);
            assertThat(skipped).isEqualTo(DELETED);
            while (skipped > 0 && !Thread.currentThread().isInterrupted()) {
                skipped = scan(store);
            }
            assertThat(skipped).isZero();
        }
    }

    @Test
    void aStoreThatIsClosedDuringACompactionOpensAgainWithItsRows() {
        try (RocksStore store = withTombstones()) {
            store.tombstones().scanned(FROM, TO, 1, TombstoneCompactor.THRESHOLD);
        }
        try (RocksStore store = open()) {
            assertThat(scan(store)).isLessThanOrEqualTo(DELETED);
        }
    }

    @Test
    void compactionsSkipLiveRangesAndTakeASmallShareOfTheTime() {
        AtomicLong clock = new AtomicLong();
        List<Long> starts = new ArrayList<>();
        TombstoneCompactor compactor =
                new TombstoneCompactor((from, to) -> starts.add(clock.getAndAdd(10)), Runnable::run, clock::get);
        compactor.scanned(FROM, TO, 2 * TombstoneCompactor.THRESHOLD, TombstoneCompactor.THRESHOLD);
        assertThat(starts).isEmpty();

        for (; clock.get() < 500; clock.incrementAndGet()) {
            compactor.scanned(FROM, TO, 1, TombstoneCompactor.THRESHOLD);
        }
        assertThat(starts).containsExactly(0L, 210L, 420L);
    }

    private RocksStore open() {
        return RocksStore.open(directory, StorageOptions.DEFAULT, problem -> {
            throw new AssertionError(problem);
        });
    }

    private RocksStore withTombstones() {
        RocksStore store = open();
        WriteBatchBuffer batch = new WriteBatchBuffer();
        for (int i = 0; i < DELETED; i++) {
            batch.put(("c" + i).getBytes(UTF_8), FROM);
            batch.delete(("c" + i).getBytes(UTF_8));
        }
        batch.put("c-live".getBytes(UTF_8), FROM);
        store.write(batch);
        return store;
    }

    /** Reads the one live row, and returns the number of tombstones that this took. */
    private static long scan(RocksStore store) {
        long before = store.skippedTombstones();
        try (RowCursor rows = store.latest().cursor(FROM, TO)) {
            assertThat(rows.first()).isTrue();
            assertThat(rows.next()).isFalse();
        }
        return store.skippedTombstones() - before;
    }
}
