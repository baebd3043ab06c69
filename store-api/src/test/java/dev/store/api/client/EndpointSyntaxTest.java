package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests that the client accepts the same address syntax as the server and the command line. */
class EndpointSyntaxTest {
    /** The same table is used for configuration content, settings, options and environment variables. */
    @ParameterizedTest
    @CsvFileSource(files = "src/test/resources/spellings.txt", delimiter = '|', quoteCharacter = '`')
    void theClientAcceptsTheCommonAddressSyntax(String kind, String typed, String meaning) {
        String text = typed.replace("\\n", "\n");
        if (kind.equals("address") && meaning.equals("-")) {
            assertThatThrownBy(() -> endpoints(text)).hasMessageContaining("expected: ");
        } else if (kind.equals("address")) {
            assertThat(endpoints(text)).isEqualTo(meaning);
        } else if (kind.equals("list")) {
            assertThat(endpoints(text).replace(":7400", "")).isEqualTo(meaning);
        }
    }

    private static String endpoints(String typed) {
        try (StoreClient client =
                StoreClient.builder().endpoints(typed).inOrder().build()) {
            return String.join(" ", client.endpoints());
        }
    }
}
