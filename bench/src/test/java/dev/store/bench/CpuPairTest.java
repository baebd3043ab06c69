package dev.store.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.store.harness.Shell;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuPairTest {
    @Test
    void processesExchangeTheirCpus() throws IOException {
        assumeTrue(Shell.has("taskset"), "needs taskset");
        String usable = CpuPair.affinity(ProcessHandle.current().pid());
        assumeTrue(!usable.matches("\\d+"), "needs two CPUs");
        CpuPair cpus = new CpuPair(usable);
        Process first = new ProcessBuilder("cat").start();
        Process second = new ProcessBuilder("cat").start();
        try {
            cpus.swap(List.of(first.pid()), List.of(second.pid()));
            List<String> before = List.of(CpuPair.affinity(first.pid()), CpuPair.affinity(second.pid()));
            cpus.swap(List.of(first.pid()), List.of(second.pid()));

            assertThat(before)
                    .doesNotHaveDuplicates()
                    .allMatch(list -> list.matches("\\d+"))
                    .containsExactly(CpuPair.affinity(second.pid()), CpuPair.affinity(first.pid()));
        } finally {
            first.destroy();
            second.destroy();
        }
    }

    @Test
    void oneCpuIsRejected() {
        assertThatThrownBy(() -> new CpuPair("3")).hasMessageContaining("expected: two");
    }
}
