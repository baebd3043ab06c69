package dev.store.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.cli.CommandRun;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a drill accepts the age of a backup. */
class BackupVerifyTest {

    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    /** The drill takes an hour, and allows an hour. */
    private static Optional<String> problem(long endMs) {
        return BackupVerify.ageProblem(endMs, START, START + HOUR, HOUR);
    }

    @Test
    void theAgeIsLimitedByDefault() {
        assertThat(new BackupVerify(new CommandRun().context()).maxAge).isEqualTo("15m");
    }

    @Test
    void onlyABackupThatIsKnownToBeRecentPasses() {
        assertThat(problem(START - HOUR)).isEmpty();
        assertThat(problem(START + HOUR + 5_000)).isEmpty();
        assertThat(problem(START - HOUR - 1).orElseThrow()).contains("has nothing after");
        assertThat(problem(START + 2 * HOUR).orElseThrow()).contains("in the future");
    }
}
