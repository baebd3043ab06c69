package dev.store.server.kernel.json;

import static dev.store.server.kernel.json.JsonMappers.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.http.JsonErrors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;

/** Tests the ways in which the server reads and writes JSON differently from Jackson's defaults. */
class JsonDefaultsTest {
    @Test
    void charactersAboveTheBasicPlaneAreEscapedInBytes() {
        assertThat(DEFAULT.writeValueAsBytes("😀/")).asString().isEqualTo("\"\\uD83D\\uDE00/\"");
    }

    @Test
    void aThousandLevelsAreReadAndWrittenAndTrailingTextIsIgnored() {
        String deep = "[".repeat(1_000) + "]".repeat(1_000);

        assertThat(DEFAULT.writeValueAsString(DEFAULT.readTree(deep + " x"))).isEqualTo(deep);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            null       | null       | 0 | 0          | false | false
            {}         | ''         | 0 | 0          | false | false
            true       | true       | 1 | 1          | false | true
            1.5        | 1.5        | 1 | 1          | true  | false
            4294967297 | 4294967297 | 1 | 4294967297 | true  | true
            " 8.5"     | ' 8.5'     | 8 | 8          | false | false
            " true"    | ' true'    | 0 | 0          | false | true
            """)
    void valuesOfAnyTypeAreConverted(String json, String text, int asInt, long asLong, boolean fitsLong, boolean flag) {
        JsonNode value = DEFAULT.readTree(json);

        assertThat(LenientJson.text(value)).isEqualTo(text);
        assertThat(LenientJson.toInt(value)).isEqualTo(asInt);
        assertThat(LenientJson.toLong(value)).isEqualTo(asLong);
        assertThat(LenientJson.fitsLong(value)).isEqualTo(fitsLong);
        assertThat(LenientJson.toBoolean(value, false)).isEqualTo(flag);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a":1,"a":2} | Duplicate field 'a'
            {"a           | Unexpected end-of-input in field name
            {]            | Unexpected close marker ']': expected '}'
            0x1           | Unexpected character ('x' (code 120))
            """)
    void errorsNameNoFeatureOfJackson(String json, String reason) {
        assertThatThrownBy(() -> DEFAULT.reader()
                        .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                        .readTree(json))
                .isInstanceOfSatisfying(
                        JacksonException.class,
                        e -> assertThat(JsonErrors.reason(e)).isEqualTo(reason));
    }
}
