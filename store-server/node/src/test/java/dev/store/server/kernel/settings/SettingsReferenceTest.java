package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks the generated help text and the tables of docs/reference/settings.md. */
class SettingsReferenceTest {
    private static final String BEGIN = "<!-- keys: begin -->\n";
    private static final String END = "<!-- keys: end -->\n";

    /** Run with {@code -Ddocs.write=true} to bring the page up to date. */
    @Test
    void thePageOnConfigurationDescribesExactlyTheKeysOfTheCode() throws IOException {
        Path page = Path.of("../../docs/reference/settings.md");
        String text = Files.readString(page);
        int from = text.indexOf(BEGIN) + BEGIN.length();
        int to = text.indexOf(END);
        if (Boolean.getBoolean("docs.write")) {
            text = text.substring(0, from) + SettingsReference.markdown(TestProduct.PRODUCT.catalog()) + "\n"
                    + text.substring(to);
            Files.writeString(page, text);
            to = text.indexOf(END);
        }

        assertThat(text.substring(from, to))
                .isEqualTo(SettingsReference.markdown(TestProduct.PRODUCT.catalog()) + "\n");
    }

    @Test
    void noEnvironmentVariableStandsForTwoKeys() {
        assertThat(TestProduct.PRODUCT.catalog().settings().stream().map(Setting::environmentName))
                .doesNotHaveDuplicates();
        assertThat(TestProduct.PRODUCT.catalog().names()).doesNotHaveDuplicates();
    }

    @Test
    void helpFitsATerminal() {
        assertThat(SettingsReference.flags(TestProduct.PRODUCT.catalog()))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
    }
}
