package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that content is TOML 1.0, although the parser reads TOML 1.1. */
class TomlVersionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{b = 1, }",
                "{b = 1,\nc = 2}",
                "{ # c\n}",
                "\"\\e\"",
                "\"\"\"\\x41\"\"\"",
                "07:32",
                "1979-05-27T07:32+01:00"
            })
    void theAdditionsOfVersion11AreMalformed(String value) {
        assertThatThrownBy(() -> TomlContent.parse("z = 1\na = " + value))
                .isInstanceOfSatisfying(
                        ContentParser.Malformed.class, e -> assertThat(e.line).isEqualTo(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{b = [1, # ,}\n2,]}",
                "'\\e'",
                "\"\\\\e\\\",}\"",
                "{b = '''\n'''''}",
                "''",
                "1979-05-27T07:32:00.5+01:00 # 1:2"
            })
    void similarTextOfVersion10IsWellFormed(String value) throws Exception {
        assertThat(TomlContent.parse("a = " + value).has("a")).isTrue();
    }
}
