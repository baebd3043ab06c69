package dev.store.server.keys.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the choice of the compaction revision. */
class RetentionPlanTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long START = 100 * HOUR;

    @TempDir
    Path directory;

    private StampedKeyspace keyspace;

    @BeforeEach
    void open() {
        keyspace = new StampedKeyspace(directory.resolve("db"));
    }

    @AfterEach
    void close() {
        keyspace.close();
    }

    @Test
    void nothingIsCompactedWithoutLimits() {
        keyspace.putAt(START);

        assertThat(new RetentionPlan(Duration.ZERO, 0).target(keyspace.history(), age -> 1))
                .isZero();
    }

    @Test
    void compactedHistoryIsNotCompactedAgain() {
        RetentionPlan plan = new RetentionPlan(Duration.ofHours(1), 0);
        keyspace.putAt(START);
        long second = keyspace.putAt(START);
        keyspace.putAt(START + 2 * HOUR);

        assertThat(plan.target(keyspace.history(), age -> second)).isEqualTo(second);
        keyspace.compact(second);

        assertThat(plan.target(keyspace.history(), age -> second)).isZero();
    }

    @Test
    void historyBeyondTheKeptRevisionsIsCompacted() {
        RetentionPlan plan = new RetentionPlan(Duration.ZERO, 100);
        long last = 0;
        while (last < 100) {
            last = keyspace.putAt(START);
        }

        assertThat(plan.target(keyspace.history(), age -> 0)).isZero();
        keyspace.putAt(START);
        assertThat(plan.target(keyspace.history(), age -> 0)).isEqualTo(1);
    }

    @Test
    void theLimitThatCompactsMoreWins() {
        RetentionPlan plan = new RetentionPlan(Duration.ofHours(1), 100);
        long last = 0;
        while (last < 150) {
            last = keyspace.putAt(last < 50 ? START : START + HOUR);
        }

        assertThat(plan.target(keyspace.history(), age -> 49)).isEqualTo(50);
        assertThat(plan.target(keyspace.history(), age -> 150)).isEqualTo(150);
    }
}
