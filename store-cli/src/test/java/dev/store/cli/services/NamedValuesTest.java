package dev.store.cli.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.cli.CommandRun;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the parsing of {@code NAME=VALUE} options. */
class NamedValuesTest {
    private static ServiceRegister parsed(String... options) {
        ServiceRegister command = new ServiceRegister(new CommandRun().context());
        String[] args = new String[options.length + 2];
        args[0] = "pay";
        args[1] = "h:1";
        System.arraycopy(options, 0, args, 2, options.length);
        new CommandLine(command).parseArgs(args);
        return command;
    }

    @Test
    void pairsMayBeCommaSeparatedOrRepeated() {
        ServiceRegister command = parsed(
                "--meta",
                "team=A,env = prod,hosts=a,b",
                "--meta=note=x=1",
                "--tag",
                "a,b",
                "--tag",
                "c",
                "--port",
                "http=80");

        assertThat(command.metadata).isEqualTo(Map.of("team", "A", "env", " prod", "hosts", "a,b", "note", "x=1"));
        assertThat(command.tags).containsExactly("a", "b", "c");
        assertThat(command.ports).isEqualTo(Map.of("http", 80));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--port http=80,http=81 | each name once",
                "--port http=x | NAME=NUMBER",
                "--meta team | NAME=VALUE",
                "--meta =x | NAME=VALUE"
            })
    void anInvalidPairIsRejectedWithTheExpectedForm(String typed, String expected) {
        assertThatThrownBy(() -> parsed(typed.split(" "))).hasMessageContaining("expected: " + expected);
    }
}
