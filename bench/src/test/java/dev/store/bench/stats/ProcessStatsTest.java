package dev.store.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the reading of the CPU time and memory usage of processes. */
class ProcessStatsTest {
    @Test
    void countersAreDifferencesAndMemoryIsTheLast() {
        ProcessStats before = new ProcessStats(1_000, 500, 600);
        ProcessStats after = new ProcessStats(4_000, 400, 700);

        assertThat(after.since(before)).isEqualTo(new ProcessStats(3_000, 400, 700));
    }

    @Test
    void emptyProcessListHasNoUsage() {
        assertThat(ProcessStats.of(List.of())).isEqualTo(ProcessStats.NONE);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void thisProcessHasUsedCpuAndMemory() {
        ProcessStats self = ProcessStats.ofSelf();

        assertThat(self.cpuMicros()).isPositive();
        assertThat(self.residentBytes()).isBetween(1L << 20, self.peakResidentBytes());
        assertThat(ProcessStats.anonymousBytes(List.of(ProcessHandle.current().pid())))
                .isBetween(1L << 20, ProcessStats.ofSelf().peakResidentBytes());
    }
}
