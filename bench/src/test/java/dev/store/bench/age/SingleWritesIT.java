package dev.store.bench.age;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.stats.LiveHeap;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a small heap under writes that each take a log entry. A continuous backup makes the node keep the most log. */
@Tag("long")
class SingleWritesIT {
    /** The index of this many entries alone would exceed the limit below. {@code bin/bench all single-writes} makes two million. */
    private static final int WRITES = Integer.getInteger("store.writes", 300_000);

    @Test
    @Timeout(7_200)
    void aHeapOf128MebibytesSurvivesSingleWrites(@TempDir Path backup) {
        Path home = Path.of("..").toAbsolutePath().normalize();
        try (LocalCluster node = LocalCluster.start(home, 1, "-Xmx128m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError")) {
            node.restartWith(Map.of("backup.target", backup.toString()));
            try (Keys keys = new Keys(node.endpoints().get(0))) {
                for (int i = 1; i <= WRITES; i++) {
                    keys.put("key/" + i % 100).join();
                    if (i % 100_000 == 0) {
                        long mebibytes = LiveHeap.bytes(node.pids().get(0)) >> 20;
                        System.out.println(i + " writes: " + mebibytes + " MiB of live heap");
                        assertThat(mebibytes).as("live heap after %d writes", i).isLessThan(64);
                    }
                }
                assertThat(keys.list("key/")).isEqualTo(100);
            }
        }
    }
}
