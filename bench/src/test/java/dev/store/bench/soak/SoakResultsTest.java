package dev.store.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoakResultsTest {
    @Test
    void growthIgnoresTheSamplesBeforeTheBaseline(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("samples.csv");
        Samples samples = new Samples(file);
        for (int minute = 0; minute <= 120; minute += 30) {
            samples.add(minute, "heap", "bounded", Math.min(minute, 60));
            samples.add(minute, "heap", "leaking", minute / 2.0);
        }

        assertThat(samples.growthSince(60).replace(" ", ""))
                .contains("|bounded|60.00|60.00|60.00|0.00|", "|leaking|30.00|60.00|60.00|30.00|");
        assertThat(Files.readAllLines(file)).hasSize(11).endsWith("120.00,heap,leaking,60.00");
        assertThat(samples.plot()).contains("0.00,120.00 75.00,60.00 150.00,0.00 225.00,0.00 300.00,0.00");
    }

    @Test
    void classesAreOrderedByAddedBytes() {
        String before = "  1:  90  9000  [B (java.base@17)\n  2:  5  80  Gone\nTotal  95  9080\n";
        String after = "  1:  91  9100  [B (java.base@17)\n  2:  20  320  Leak\nTotal  111  9420\n";

        assertThat(ClassGrowth.between(before, after))
                .containsExactly(new ClassGrowth("Leak", 20, 320), new ClassGrowth("[B", 1, 100));
    }

    @Test
    void anAddressIsDeadOnlyAfterItsTtl() {
        DeadAddresses dead = new DeadAddresses();
        dead.crashed(1, 0);
        dead.crashed(70_000, 10);
        String response = String.join(
                " ", "127.0.0.2", DeadAddresses.address(1), DeadAddresses.address(1), DeadAddresses.address(70_000));

        dead.count("early", DeadAddresses.ALLOWED.toNanos(), response);
        dead.count("late", DeadAddresses.ALLOWED.toNanos() + 1, response);

        assertThat(dead.counts()).isEqualTo(Map.of("early", 0L, "late", 1L));
    }
}
