package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.cli.command.ConnectionOptions;
import dev.store.cli.error.ExitCode;
import io.grpc.Context;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@code --timeout} and {@code STORE_TIMEOUT} set the timeout of requests. */
@Timeout(60)
class TimeoutTest {
    /** Runs a command line with STORE_TIMEOUT set, and returns the deadline that the member receives, in hours. */
    private static long deadlineHours(String variable, String... line) throws IOException {
        AtomicLong minutes = new AtomicLong();
        try (ScriptedMember member = ScriptedMember.start(ScriptedMember.unary(KVGrpc.getGetMethod(), request -> {
            minutes.set(Context.current().getDeadline().timeRemaining(TimeUnit.MINUTES));
            return GetResponse.newBuilder()
                    .setEntry(KeyValue.getDefaultInstance())
                    .build();
        }))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .with("STORE_TIMEOUT", variable)
                    .run(line);
            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        }
        return Math.round(minutes.get() / 60.0);
    }

    @Test
    void variableAppliesWithoutTheOption() throws IOException {
        assertThat(deadlineHours(" 2h ", "get", "k")).isEqualTo(2);
    }

    @Test
    void optionOverridesTheVariable() throws IOException {
        assertThat(deadlineHours("soon", "get", "k", "--timeout", "3h")).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"get k, soon", "watch k, 0s", "member promote n1, 2d"})
    void invalidVariableIsNamedInTheError(String line, String value) {
        CommandRun run =
                CommandRun.against("127.0.0.1:1").with("STORE_TIMEOUT", value).run(line.split(" ", -1));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("STORE_TIMEOUT", value);
    }

    @ParameterizedTest
    @CsvSource({"500ms, 500", "5s, 2000", "30s, 10000"})
    void membersQueriedInTurnShareALongTimeout(String limit, long millisOfEach) {
        ConnectionOptions options = new ConnectionOptions();
        assertThat(options.value("--timeout", limit)).isTrue();

        assertThat(options.timeoutMillisPerMember(3, 2_000)).isEqualTo(millisOfEach);
    }
}
