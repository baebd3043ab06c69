package dev.store.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.bench.stats.ThreadProfile.Usage;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the parsing of thread dumps and the grouping of threads. */
class ThreadProfileTest {
    @Test
    void readsThreadDumpsOfJdk17And25() {
        String dump = """
                "n1@group-0A1B->n2-Appender" #40 daemon prio=5 cpu=9.1ms elapsed=3.0s allocated=12M defined_classes=3 tid=0x7f nid=0x1f waiting
                   java.lang.Thread.State: WAITING
                "store-io-3-1" #31 [77] daemon prio=5 cpu=1.0ms elapsed=3.0s allocated=816B defined_classes=0 tid=0x7e nid=77 runnable
                "VM Thread" os_prio=0 cpu=2.0ms elapsed=3.0s tid=0x7d nid=0x10 runnable
                """;

        Map<Long, JavaThread> threads = JavaThread.parse(dump);

        assertThat(threads)
                .containsOnly(
                        Map.entry(31L, new JavaThread("n1@group-0A1B->n2-Appender", 12 << 20)),
                        Map.entry(77L, new JavaThread("store-io-3-1", 816)),
                        Map.entry(16L, new JavaThread("VM Thread", 0)));
        assertThat(threads.values())
                .extracting(JavaThread::group)
                .containsExactlyInAnyOrder("Appender", "store-io", "VM Thread");
    }

    @Test
    void addsUpTheRiseOfEachGroupPerOperation() {
        ThreadProfile before = new ThreadProfile(Map.of(1L, new Usage("io", 4_000, 1024, 5)));
        ThreadProfile after = new ThreadProfile(Map.of(
                1L, new Usage("io", 10_000, 3072, 9),
                2L, new Usage("io", 2_000, 0, 2),
                3L, new Usage("log", 1_000, 0, 1)));

        assertThat(after.since(before).table(2).replace(" ", "").lines().skip(2))
                .containsExactly("|io|4.0|1.0|3.0|", "|log|0.5|0.0|0.5|", "|total|4.5|1.0|3.5|");
    }
}
