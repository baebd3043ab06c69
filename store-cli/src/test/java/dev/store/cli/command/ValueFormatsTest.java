package dev.store.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.cli.call.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import picocli.CommandLine;

/** Checks that options and environment variables accept the shared formats of durations, addresses and lists. */
class ValueFormatsTest {
    /** The tests of the Java client, of configuration content and of node settings use the same table. */
    @ParameterizedTest
    @CsvFileSource(files = "../store-api/src/test/resources/spellings.txt", delimiter = '|', quoteCharacter = '`')
    void optionsAndVariablesAcceptTheSharedFormats(String kind, String typed, String meaning) {
        String text = typed.replace("\\n", "\n");
        switch (kind) {
            case "time" ->
                check(meaning, () -> String.valueOf(options("--timeout", text).timeoutMillis()));
            case "address" -> {
                check(meaning, () -> text(options("--endpoints", text).endpoints(Map.of())));
                check(meaning, () -> text(options().endpoints(Map.of("STORE_ENDPOINTS", text))));
            }
            case "list" -> {
                check(meaning, () -> String.join(" ", ListOptions.parse("--tag", List.of(text))));
                check(
                        meaning,
                        () -> text(options("--endpoints", text).endpoints(Map.of()))
                                .replace(":7400", ""));
            }
            default -> assertThat(kind).isIn("size", "truth");
        }
    }

    private static void check(String meaning, java.util.function.Supplier<String> read) {
        if (meaning.equals("-")) {
            assertThatThrownBy(read::get).hasMessageContaining("expected: ");
        } else {
            assertThat(read.get()).isEqualTo(meaning);
        }
    }

    private static ConnectionOptions options(String... typed) {
        ConnectionOptions options = new ConnectionOptions();
        new CommandLine(options).parseArgs(typed);
        return options;
    }

    private static String text(List<Endpoint> endpoints) {
        return String.join(" ", endpoints.stream().map(Endpoint::toString).toList());
    }
}
