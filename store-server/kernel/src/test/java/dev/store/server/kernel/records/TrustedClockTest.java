package dev.store.server.kernel.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only observed time counts as age. */
class TrustedClockTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    @TempDir
    Path directory;

    private long nanos;
    private long wallMs;
    private long revision = 5;

    private Path file() {
        return directory.resolve(TrustedClock.FILE);
    }

    private TrustedClock start() {
        TrustedClock clock = new TrustedClock(file(), () -> nanos, () -> wallMs, () -> revision);
        clock.observe();
        return clock;
    }

    private void pass(long millis) {
        nanos += Duration.ofMillis(millis).toNanos();
        wallMs += millis;
    }

    @Test
    void runsAddUpButNoStopAndNoWrongClockCounts() {
        for (int run = 1; run <= 3; run++) {
            TrustedClock clock = start();
            pass(HOUR_MS);
            assertThat(clock.ageMs(0, 5)).isEqualTo(run * HOUR_MS);
            clock.save();
            wallMs += 60 * 24 * HOUR_MS;
            nanos = -nanos;
        }
    }

    @Test
    void aRevisionAgesFromWhenItWasObserved() {
        TrustedClock clock = start();
        pass(HOUR_MS);
        revision = 9;
        assertThat(clock.ageMs(0, 6)).isZero();
        clock.observe();
        pass(HOUR_MS);

        assertThat(clock.ageMs(0, 6)).isEqualTo(HOUR_MS);
        assertThat(clock.ageMs(wallMs - 7, 6)).isEqualTo(7);
        assertThat(clock.revisionOlderThan(Duration.ofHours(1))).isEqualTo(9);
        assertThat(clock.revisionOlderThan(Duration.ofHours(2))).isEqualTo(5);
        assertThat(clock.revisionOlderThan(Duration.ofHours(3))).isZero();
    }

    @Test
    void thinningKeepsTheFileSmallAndNeverOverestimatesAnAge() throws IOException {
        TrustedClock clock = start();
        while (revision < 5_000) {
            pass(HOUR_MS);
            revision++;
            clock.observe();
        }
        clock.save();

        assertThat(Files.size(file())).isLessThan(10_000);
        for (long written = 5; written <= revision; written++) {
            long ageMs = (revision - written) * HOUR_MS;
            assertThat(clock.ageMs(0, written)).isBetween(ageMs - ageMs / 64, ageMs);
        }
    }

    @Test
    void aDamagedFileAndAReplacedStateCountFromZero() throws IOException {
        TrustedClock first = start();
        pass(HOUR_MS);
        first.save();
        revision = 4;
        assertThat(start().ageMs(0, 4)).isZero();

        revision = 5;
        byte[] bytes = Files.readAllBytes(file());
        bytes[1]++;
        Files.write(file(), bytes);
        assertThat(start().ageMs(0, 5)).isZero();
    }
}
