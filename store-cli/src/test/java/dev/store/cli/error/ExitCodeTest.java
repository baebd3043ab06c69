package dev.store.cli.error;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.cli.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the mapping of error codes to exit codes. */
class ExitCodeTest {
    @ParameterizedTest
    @EnumSource
    void retryableDefiniteErrorsMapToUnavailable(ErrorCode code) {
        int exitCode = ExitCode.of(code);

        assertThat(exitCode).isBetween(ExitCode.NO, ExitCode.DENIED);
        if (code.retryable() && code.outcome() == ErrorCode.Outcome.DEFINITE) {
            assertThat(exitCode).isEqualTo(ExitCode.UNAVAILABLE);
        }
        if (exitCode == ExitCode.UNKNOWN) {
            assertThat(code.outcome()).isEqualTo(ErrorCode.Outcome.UNKNOWN);
        }
    }

    @Test
    void theHelpListsEveryExitCode() {
        String help = new CommandRun().run("--help").out();

        for (ErrorCode code : ErrorCode.values()) {
            assertThat(help.substring(help.indexOf("Exit codes:"))).contains(ExitCode.of(code) + " ");
        }
    }
}
