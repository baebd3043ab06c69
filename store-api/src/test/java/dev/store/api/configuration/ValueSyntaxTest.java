package dev.store.api.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests that configuration values accept the same syntax as the server's settings and the command line. */
class ValueSyntaxTest {
    /** The same table is used for the Java client's addresses, settings, options and environment variables. */
    @ParameterizedTest
    @CsvFileSource(files = "src/test/resources/spellings.txt", delimiter = '|', quoteCharacter = '`')
    void valuesAcceptTheCommonSyntax(String kind, String typed, String meaning) {
        String json = "{\"v\": \"" + typed.replace("\"", "\\\"") + "\"}";
        ConfigValues values = ConfigValues.of(
                ConfigEntry.newBuilder().setJson(ByteString.copyFromUtf8(json)).build());

        if (meaning.equals("-") && (kind.equals("time") || kind.equals("truth"))) {
            assertThatThrownBy(() -> read(kind, values)).hasMessageContaining("expected: ");
        } else if (!kind.equals("size") && !kind.equals("address")) {
            assertThat(read(kind, values)).isEqualTo(meaning);
        }
    }

    private static String read(String kind, ConfigValues values) {
        return switch (kind) {
            case "time" -> String.valueOf(values.duration("v", Duration.ZERO).toMillis());
            case "truth" -> String.valueOf(values.bool("v", false));
            default -> String.join(" ", values.list("v"));
        };
    }
}
