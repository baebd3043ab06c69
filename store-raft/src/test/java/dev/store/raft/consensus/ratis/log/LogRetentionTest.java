package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link LogRetention}. */
class LogRetentionTest {
    private static final long MIB = 1 << 20;
    /** Ten closed segments of 100 entries and 4 MiB each, plus the open segment. */
    private static final int FILES = 10;

    private static final long SNAPSHOT = 1_010;
    private static final long NO_STATE = 0;

    @TempDir
    Path log;

    private final FollowerLogNeeds needs = new FollowerLogNeeds();

    @BeforeEach
    void writeLog() throws IOException {
        for (int i = 0; i < FILES; i++) {
            write("log_" + i * 100 + "-" + (i * 100 + 99), 4 * MIB);
        }
        write("log_inprogress_1000", 4 * MIB);
        write("cut-log_inprogress_5-77", 100 * MIB);
    }

    @Test
    void asManyEntriesAreKeptAsWereAskedFor() throws IOException {
        assertThat(retention(0, 1_000 * MIB).purgeIndex(SNAPSHOT, NO_STATE)).isEqualTo(SNAPSHOT);
        assertThat(retention(300, 1_000 * MIB).purgeIndex(SNAPSHOT, NO_STATE)).isEqualTo(SNAPSHOT - 300);
        assertThat(retention(10_000, 1_000 * MIB).purgeIndex(SNAPSHOT, NO_STATE))
                .isEqualTo(-1);
    }

    @Test
    void nothingIsPurgedBelowTheSnapshotIndexThatRatisKnows() throws IOException {
        LogRetention retention = retention(300, 1_000 * MIB);
        retention.continueFrom(SNAPSHOT);
        assertThat(retention.purgeIndex(SNAPSHOT + 299, NO_STATE)).isEqualTo(-1);
        assertThat(retention.purgeIndex(SNAPSHOT + 301, NO_STATE)).isEqualTo(SNAPSHOT + 1);
        try (FollowerLogNeeds.Entry slow = needs.add(() -> 951)) {
            assertThat(retention.purgeIndex(SNAPSHOT + 302, 100 * MIB)).isEqualTo(-1);
        }
        assertThat(retention.purgeIndex(SNAPSHOT + 302, NO_STATE)).isEqualTo(SNAPSHOT + 2);
    }

    @Test
    void largeEntriesAreKeptOnlyUpToTheByteLimit() throws IOException {
        assertThat(retention(10_000, 12 * MIB).purgeIndex(SNAPSHOT, NO_STATE))
                .as("three files are kept")
                .isEqualTo(699);
        assertThat(retention(10_000, 0).purgeIndex(SNAPSHOT, NO_STATE)).isEqualTo(999);
    }

    @Test
    void entriesThatAFollowerNeedsAreKept() throws IOException {
        LogRetention retention = retention(0, 0);
        try (FollowerLogNeeds.Entry slow = needs.add(() -> 451);
                FollowerLogNeeds.Entry present = needs.add(() -> 1_012);
                FollowerLogNeeds.Entry gone = needs.add(() -> FollowerLogNeeds.NOTHING)) {
            assertThat(retention.purgeIndex(SNAPSHOT, 100 * MIB))
                    .as("the entry before the first needed one is kept too")
                    .isEqualTo(449);
        }
        assertThat(retention.purgeIndex(SNAPSHOT, 100 * MIB)).isEqualTo(SNAPSHOT);
    }

    @Test
    void noMoreThanTheSizeOfTheStateIsKeptForAFollowerThatIsSlowerThanTheWrites() throws IOException {
        try (FollowerLogNeeds.Entry slow = needs.add(() -> 151)) {
            assertThat(retention(0, 0).purgeIndex(SNAPSHOT, 20 * MIB)).isEqualTo(499);
            assertThat(retention(0, 28 * MIB).purgeIndex(SNAPSHOT, 20 * MIB)).isEqualTo(299);
        }
    }

    @Test
    void nothingIsKeptForAFollowerThatNeedsMoreThanTheLogHolds() throws IOException {
        Files.delete(log.resolve("log_0-99"));
        try (FollowerLogNeeds.Entry wiped = needs.add(() -> 0)) {
            assertThat(retention(0, 0).purgeIndex(SNAPSHOT, 100 * MIB)).isEqualTo(SNAPSHOT);
        }
    }

    @Test
    void neitherASettingNorAFollowerKeepsMoreEntriesThanTheHeapCanIndex() throws IOException {
        LogMemory small = new LogMemory(500_000);
        try (FollowerLogNeeds.Entry slow = needs.add(() -> 151)) {
            assertThat(new LogRetention(log, 10_000, 1_000 * MIB, needs, small, false).purgeIndex(SNAPSHOT, 100 * MIB))
                    .isEqualTo(SNAPSHOT - small.maxEntriesKept())
                    .isGreaterThan(151);
        }
    }

    @Test
    void purgedSegmentsStayOnDiskUpToTheByteLimitWhileThereIsABackup() throws IOException {
        assertThat(new LogRetention(log, 150, 12 * MIB, needs, LogMemory.CURRENT, true).purgeIndex(SNAPSHOT, NO_STATE))
                .isEqualTo(SNAPSHOT - 150);
        assertThat(ClosedSegment.newestFirst(log, PurgedSegments.PREFIX))
                .extracting(ClosedSegment::first)
                .containsExactly(700L, 600L, 500L);

        retention(150, 12 * MIB).purgeIndex(SNAPSHOT, NO_STATE);
        assertThat(ClosedSegment.newestFirst(log, PurgedSegments.PREFIX)).isEmpty();
    }

    private LogRetention retention(long entries, long bytes) {
        return new LogRetention(log, entries, bytes, needs, LogMemory.CURRENT, false);
    }

    private void write(String name, long bytes) throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(log.resolve(name).toFile(), "rw")) {
            sparse.setLength(bytes);
        }
    }
}
