package dev.store.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.jepsen.nemesis.FaultGroup;
import org.junit.jupiter.api.Test;

/** Tests the options that set the initial state and the number of extra clients. */
class BackgroundLoadTest {
    @Test
    void runNamesTheSizeThatRepeatsIt() {
        RunSpec spec = new RunSpec(
                WorkloadKind.APPLICATION, FaultGroup.MOVE, 60, 3, 7, new BackgroundLoad(1_000, 1_000_000, 50), true);

        assertThat(spec).asString().endsWith("--seed 7 --keys 1000 --state-bytes 1000000 --clients 50 --tls");
    }

    @Test
    void runOfAFreshClusterNamesNone() {
        assertThat(new RunSpec(WorkloadKind.SET, FaultGroup.KILL, 60, 3, 7))
                .asString()
                .endsWith("--seed 7");
    }

    @Test
    void valuesThatNoEntryCanHaveAreRefused() {
        assertThatThrownBy(() -> new BackgroundLoad(10, 11L * 1024 * 1024, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--state-bytes: 11534336 (expected: at most 1 MiB for each of 10 keys)");
        assertThatThrownBy(() -> new BackgroundLoad(-1, 0, 0)).hasMessageContaining("-1, 0, 0 (expected: >= 0)");
    }
}
