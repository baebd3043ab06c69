package dev.store.api.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.ConfigType;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the INI and dotenv dialects. */
class AssignmentsTest {
    private static Assignments parse(String type, String text) throws SyntaxException {
        return Assignments.parse(ConfigType.valueOf("CONFIG_TYPE_" + type), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void dotenvIsReadAsPythonDotenvReadsIt(String lineBreak) throws SyntaxException {
        String text = """
                \uFEFF# comment
                export HOST = db.local  # trailing
                URL=http://x/#top?a=b
                EMPTY= # nothing
                COLOR = #fff
                RAW='a\\n $HOME \\'b'
                ESCAPED="a\\n\\"b\\" \\d" # c
                PEM="one
                two"
                ${common/base.env}
                LAST=$(date) ${HOST}""";

        Assignments parsed = parse("DOTENV", text.replace("\n", lineBreak));

        assertThat(parsed.tree())
                .isEqualTo(Map.of(
                        "HOST",
                        "db.local",
                        "URL",
                        "http://x/#top?a=b",
                        "EMPTY",
                        "",
                        "COLOR",
                        "#fff",
                        "RAW",
                        "a\\n $HOME 'b",
                        "ESCAPED",
                        "a\n\"b\" \\d",
                        "PEM",
                        "one\ntwo",
                        "LAST",
                        "$(date) ${HOST}"));
        assertThat(parsed.warning()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void iniCombinesConfigparserPhpAndMysql(String lineBreak) throws SyntaxException {
        String text = """
                \uFEFFtop = 1 ; comment
                [mysqld] # comment
                skip-networking
                Path = "C:\\temp\\"
                quoted: "a ; \\"b\\"" ; comment
                color = #fff
                [remote "origin"]
                \turl = http://x/;a#b
                \tlist =
                \t  a = %(x)s
                ; comment

                \t  b

                [empty]
                [mysqld]
                words = "a" and "b\"""";

        Assignments parsed = parse("INI", text.replace("\n", lineBreak));

        assertThat(parsed.tree())
                .isEqualTo(Map.of(
                        "top", "1",
                        "mysqld",
                                Map.of(
                                        "skip-networking",
                                        "",
                                        "Path",
                                        "C:\\temp\\",
                                        "quoted",
                                        "a ; \"b\"",
                                        "color",
                                        "#fff",
                                        "words",
                                        "\"a\" and \"b\""),
                        "remote \"origin\"", Map.of("url", "http://x/;a#b", "list", "\na = %(x)s\n\nb"),
                        "empty", Map.of()));
        assertThat(parsed.warning()).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "DOTENV; A=1|B=\"x|C=2; 2; 3; never closed",
                "DOTENV; A=\"x|B=\"y\"; 2; 4; starts in line 1",
                "DOTENV; A=1|B: 2; 2; 4; NAME=value",
                "DOTENV; =1; 1; 1; no name",
                "INI; a=1|[db; 2; 4; does not end",
                "INI; [ ]; 1; 1; no name",
                "INI; [a]|some words; 2; 11; key = value",
                "INI; [a]|= 1; 2; 1; no key",
                "INI; db=1|[db]; 2; 1; name of a key",
            })
    void anErrorHasItsPosition(String type, String lines, int line, int column, String reason) {
        assertThatThrownBy(() -> parse(type, lines.replace('|', '\n')))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        SyntaxException.class,
                        e -> assertThat(e.line() + ":" + e.column()).isEqualTo(line + ":" + column));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "DOTENV; A=1|A=2; repeated",
                "DOTENV; A=1|B; sets no value",
                "DOTENV; A=1|B=\"\\$\"; Docker Compose",
                "INI; a=1|  b=2; continues the value of line 1",
                "INI; [a]|!includedir /etc/mysql; included files",
            })
    void anAmbiguousLineCausesAWarning(String type, String lines, String warning) throws SyntaxException {
        assertThat(parse(type, lines.replace('|', '\n')).warning())
                .startsWith("line 2: ")
                .contains(warning);
    }

    @Test
    void theNumberOfValuesIsLimited() {
        assertThatThrownBy(() -> parse("INI", "a=\n".repeat(200_001))).hasMessageContaining("more than 200000");
    }
}
