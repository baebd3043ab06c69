package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.seeds.Cases;
import dev.store.server.configuration.model.names.EntryName;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests that each content format is parsed according to its specification. */
class FormatsTest {
    private static final EntryName ENTRY = new EntryName("default", "g", "n");

    private static JsonNode tree(ConfigType type, String content) {
        JsonNode tree = ContentParser.tree(ENTRY, type, ByteString.copyFromUtf8(content));
        assertThat(tree).isNotNull();
        return tree;
    }

    private static String yaml(String content) {
        return tree(ConfigType.CONFIG_TYPE_YAML, content).toString();
    }

    private static void refused(ConfigType type, byte[] content, String why) {
        assertThatThrownBy(() -> ContentParser.check(ENTRY, type, ByteString.copyFrom(content)))
                .hasMessageContaining(why);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "~         | null",
                "Null      | null",
                "True      | true",
                "FALSE     | false",
                "yes       | '\"yes\"'",
                "off       | '\"off\"'",
                "0x1F      | 31",
                "0o17      | 15",
                "+3        | 3",
                "007       | 7",
                ".5        | 0.5",
                "-.5e3     | -0.5e3",
                "1.        | 1.0",
                "1.10      | 1.10",
                "100000000.00 | 100000000.00",
                "0.00001   | 0.00001",
                "1_000     | '\"1_000\"'",
                "12:30     | '\"12:30\"'",
                "2026-01-02 | '\"2026-01-02\"'",
                "1734567890123456789 | 1734567890123456789",
                "99999999999999999999 | 99999999999999999999",
                "'\"5\"'   | '\"5\"'",
                "!!str 5   | '\"5\"'",
                "'!!int \"5\"' | 5",
                "!Ref B    | '\"B\"'",
                "!port 80  | 80",
                "'!GetAtt [a, b]' | '[\"a\",\"b\"]'",
                "'!!set {a, b}' | '{\"a\":null,\"b\":null}'",
                "-         | '[null]'",
                "1.2.3     | '\"1.2.3\"'",
                "-x        | '\"-x\"'",
                ".inf      | '\"Infinity\"'"
            })
    void yamlScalarsFollowTheCoreSchema(String word, String json) {
        assertThat(yaml(word)).isEqualTo(json);
        if (!word.equals("-")) {
            assertThat(yaml("a: " + word)).isEqualTo("{\"a\":" + json + "}");
        }
    }

    @Test
    void mergeKeysIncludeTheirMapping() {
        assertThat(tree(ConfigType.CONFIG_TYPE_YAML, "base: &b {x: 1, y: 1}\ne: {<<: *b, y: 2}"))
                .isEqualTo(tree(ConfigType.CONFIG_TYPE_JSON, "{\"base\":{\"x\":1,\"y\":1},\"e\":{\"x\":1,\"y\":2}}"));
        assertThat(tree(ConfigType.CONFIG_TYPE_YAML, "a: &a {x: 1}\nb: &b {x: 2, z: 2}\ne: {<<: [*a, *b]}")
                        .get("e"))
                .isEqualTo(tree(ConfigType.CONFIG_TYPE_JSON, "{\"x\":1,\"z\":2}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"&b {<<: *b}", "a: &b {x: 1, <<: *b}", "a: &b\n  <<: [*b]", "&b [1, *b]", "a: &b {c: {d: *b}}"})
    @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
    void aRecursiveAliasIsRejected(String content) {
        refused(
                ConfigType.CONFIG_TYPE_YAML,
                content.getBytes(StandardCharsets.UTF_8),
                "*b is used inside the collection that it refers to");
    }

    @Test
    void anAnchorMayBeGivenAgain() {
        assertThat(yaml("&a {x: &a {y: 1}, z: *a}")).isEqualTo("{\"x\":{\"y\":1},\"z\":{\"y\":1}}");
        assertThat(yaml("&a {x: &a 1, z: *a}")).isEqualTo("{\"x\":1,\"z\":1}");
    }

    @Test
    void nestedMergesDoNotTakeExponentialTime() {
        StringBuilder content = new StringBuilder("a0: &a0 {x: 1, y: 2, z: 3}\n");
        for (int i = 1; i <= 30; i++) {
            String before = "*a" + (i - 1);
            content.append(
                    "a%d: &a%d {<<: [%s]}%n".formatted(i, i, String.join(", ", Collections.nCopies(50, before))));
        }

        assertThat(tree(ConfigType.CONFIG_TYPE_YAML, content.toString()).get("a30"))
                .hasSize(3);
    }

    @Test
    void keysThatAreStructuresBecomeTheirJson() {
        assertThat(yaml("? [a, 1]\n: b\n{c: d}: e"))
                .isEqualTo("{\"[\\\"a\\\",1]\":\"b\",\"{\\\"c\\\":\\\"d\\\"}\":\"e\"}");
    }

    @Test
    void aliasesAreLimitedOnlyByTheirExpandedSize() {
        String uses = String.join(", ", Collections.nCopies(1_000, "*d"));

        assertThat(tree(ConfigType.CONFIG_TYPE_YAML, "d: &d {a: 1}\nuses: [" + uses + "]")
                        .get("uses"))
                .hasSize(1_000);
    }

    @Test
    void aVeryLongRunOfDigitsIsAString() {
        String digits = "9".repeat(300_000);

        assertThat(yaml("a: " + digits)).isEqualTo("{\"a\":\"" + digits + "\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "1734567890123456789, 1734567890123456789",
        "9223372036854775807, 9223372036854775807",
        "1_000_000_000_000_000_001, 1000000000000000001",
        "1.10, 1.10",
        "100000000.00, 100000000.00",
        "0.00001, 0.00001",
        "1e5, 1e5"
    })
    void numbersOfTomlAreExact(String written, String shown) {
        assertThat(tree(ConfigType.CONFIG_TYPE_TOML, "a = " + written).toString())
                .isEqualTo("{\"a\":" + shown + "}");
    }

    @ParameterizedTest
    @CsvSource({"1.10", "0.1234567890123456789", "1e400", "1E-7", "-0.0", "12345678901234567890"})
    void numbersOfJsonStayAsTheyWereWritten(String written) throws Exception {
        JsonNode tree = tree(ConfigType.CONFIG_TYPE_JSON, "{\"a\":" + written + "}");

        assertThat(tree.toString()).isEqualTo("{\"a\":" + written + "}");
        assertThat(TreePath.text(tree.get("a"), 1_000)).isEqualTo(written);
    }

    @Test
    void aHugeExponentDoesNotExhaustMemory() {
        assertThat(tree(ConfigType.CONFIG_TYPE_JSON, "[1e999999999, 1e-999999999, 1e99999999999]")
                        .toString())
                .isEqualTo("[\"Infinity\",0.0,\"Infinity\"]");
    }

    @Test
    void everyDecimalIsReadBackAsItWasWritten() {
        List<BigDecimal> edges = Stream.of("0", "0.01", "1", "1e20")
                .map(BigDecimal::new)
                .flatMap(number -> Stream.of(number, number.setScale(2)))
                .flatMap(number -> Stream.of(number, number.negate()))
                .toList();

        Cases.check(200, edges, FormatsTest::randomDecimal, number -> {
            String written = number.toPlainString();

            assertThat(yaml("a: " + written)).isEqualTo("{\"a\":" + written + "}");
            assertThat(tree(ConfigType.CONFIG_TYPE_JSON, written).asString()).isEqualTo(written);
        });
    }

    /** Draws a number with two decimal places, of any magnitude below 1e20. */
    private static BigDecimal randomDecimal(Random random) {
        BigDecimal number = new BigDecimal(new BigInteger(1 + random.nextInt(73), random), 2);
        return random.nextBoolean() ? number : number.negate();
    }

    @ParameterizedTest
    @CsvSource({"JSON, {\"max\":5}", "YAML, max: 5", "TOML, max = 5", "PROPERTIES, max=5"})
    void aByteOrderMarkAndAnyLineEndAreNoPartOfTheContent(String type, String content) {
        ConfigType format = ConfigType.valueOf("CONFIG_TYPE_" + type);

        assertThat(tree(format, "\uFEFF" + content + "\r\n").get("max").asString())
                .isEqualTo("5");
        ContentParser.check(
                ENTRY, ConfigType.CONFIG_TYPE_XML, ByteString.copyFromUtf8("\uFEFF<?xml version='1.0'?>\r\n<a/>"));
    }

    /** Covers the encodings and line endings that editors, spreadsheets and Windows produce for the same text. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "JSON | {'name': 'Zoë',;'price': 1.10,;'since': '2026-01-02'}",
                "YAML | name: 'Zoë';price: 1.10;since: 2026-01-02",
                "YAML | # shop;name: Zoë;price: 1.10;since: '2026-01-02'",
                "TOML | name = 'Zoë';price = 1.10;since = 2026-01-02",
                "PROPERTIES | ! shop;name=Zoë;price: 1.10;since 2026-01-02"
            },
            quoteCharacter = '`')
    void byteOrderMarksAndLineEndingsDoNotChangeValues(String type, String lines) throws Exception {
        String plain = lines.replace('\'', '"').replace(';', '\n');
        JsonNode expected = JsonContent.parse(
                type.equals("PROPERTIES")
                        ? "{\"name\":\"Zoë\",\"price\":\"1.10\",\"since\":\"2026-01-02\"}"
                        : "{\"name\":\"Zoë\",\"price\":1.10,\"since\":\"2026-01-02\"}");
        for (String form : new String[] {
            plain,
            plain + "\n",
            "\uFEFF" + plain,
            plain.replace("\n", "\r\n") + "\r\n",
            "\uFEFF" + plain.replace("\n", "\r\n"),
            "\n\n" + plain + "\n\n\n",
            plain.replace("\n", "\n\n")
        }) {
            assertThat(tree(ConfigType.valueOf("CONFIG_TYPE_" + type), form))
                    .as(form)
                    .hasToString(expected.toString());
        }
    }

    @Test
    void otherEncodingsAreRejectedWithAHint() {
        Charset utf16 = StandardCharsets.UTF_16LE;
        refused(ConfigType.CONFIG_TYPE_PROPERTIES, "a=1\nb=2\n".getBytes(utf16), "UTF-16");
        refused(ConfigType.CONFIG_TYPE_TEXT, "hello\n".getBytes(utf16), "line 1, column 2");
        refused(ConfigType.CONFIG_TYPE_TEXT, "\uFEFFhello".getBytes(utf16), "UTF-16, as Windows saves it");
        refused(ConfigType.CONFIG_TYPE_PROPERTIES, "a=é".getBytes(StandardCharsets.ISO_8859_1), "convert it to UTF-8");
    }

    @Test
    void messagesNameInvisibleCharactersAndNoParserInternals() {
        refused(
                ConfigType.CONFIG_TYPE_YAML,
                "max:\u00A0100\ntimeout: 30s".getBytes(StandardCharsets.UTF_8),
                "no-break space");
        assertThatThrownBy(() -> tree(ConfigType.CONFIG_TYPE_JSON, "{\"a\": NaN}"))
                .hasMessageContaining("NaN")
                .hasMessageNotContaining("JsonReadFeature");
        assertThatThrownBy(() -> tree(ConfigType.CONFIG_TYPE_JSON, "/ shop\n{}"))
                .hasMessageContaining("comment? (expected: well-formed json)");
    }

    @Test
    void xmlThatNamesAnotherEncodingThanItHasIsRefused() {
        String declared = "<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?>\n<a>%s</a>";

        refused(
                ConfigType.CONFIG_TYPE_XML,
                declared.formatted("é").getBytes(StandardCharsets.UTF_8),
                "declared as ISO-8859-1, but saved as UTF-8");
        ContentParser.check(ENTRY, ConfigType.CONFIG_TYPE_XML, ByteString.copyFromUtf8(declared.formatted("e")));
    }
}
