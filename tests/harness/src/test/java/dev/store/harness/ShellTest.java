package dev.store.harness;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link Shell} reports commands that do not succeed. */
class ShellTest {
    @Test
    void aCommandThatHangsWithItsOutputOpenTimesOut() {
        assertThatThrownBy(() -> Shell.run(List.of("tail", "-f", "/dev/null"), 0))
                .hasMessageContaining("did not exit");
    }

    @Test
    void aFailureHasTheExitCodeAndTheOutput() {
        assertThatThrownBy(() -> Shell.run("sh", "-c", "echo why >&2; exit 3")).hasMessageEndingWith("code 3: why");
    }
}
