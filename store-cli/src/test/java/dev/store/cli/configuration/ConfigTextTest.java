package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigType;
import dev.store.cli.command.PercentConverter;
import org.junit.jupiter.api.Test;

/** Tests the parsing of content types and percentages. */
class ConfigTextTest {
    @Test
    void typesAndPercentagesAcceptAlternativeSpellings() throws Exception {
        assertThat(ConfigText.type("JSON")).isEqualTo(ConfigType.CONFIG_TYPE_JSON);
        assertThat(ConfigText.type("yml")).isEqualTo(ConfigType.CONFIG_TYPE_YAML);
        assertThat(new PercentConverter().convert("10%")).isEqualTo(10);
    }
}
