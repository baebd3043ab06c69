package dev.store.server.configuration.content.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.format.ContentParser;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Pins the verdicts of release 0.4.0 where the validator's own have changed since. Some depart from the specification. */
class StableVerdictsTest {
    private static final String DRAFT_7 = "$schema: 'http://json-schema.org/draft-07/schema#', ";

    /** The schema is a YAML flow mapping without its braces, and the content is YAML. */
    private static boolean accepts(String schema, String content) {
        String json = yaml("{" + schema + "}").toString();
        return JsonSchema.compileStored(ByteString.copyFromUtf8(json))
                .violations(yaml(content))
                .isEmpty();
    }

    private static JsonNode yaml(String text) {
        return Objects.requireNonNull(
                ContentParser.treeIfAny(ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(text)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            type: number                                    | .inf             | true
            type: [number, string]                          | .nan             | true
            type: integer                                   | .inf             | false
            maximum: 1                                      | .inf             | false
            exclusiveMinimum: 1                             | -.inf            | false
            minimum: 1                                      | .nan             | false
            type: integer, minimum: 1                       | 1e30             | true
            type: [integer, number], maximum: 1             | 1.5              | false
            multipleOf: 2                                   | 9007199254740993 | true
            multipleOf: 2                                   | .inf             | false
            const: 1                                        | 1.0              | true
            const: [1]                                      | [1.0]            | false
            const: [1.0]                                    | [1.00]           | true
            enum: [[1]]                                     | [1.0]            | true
            enum: [{a: 1}]                                  | {a: 1.0}         | false
            uniqueItems: true                               | [1, 1.0]         | true
            uniqueItems: true                               | [1.0, 1.00]      | false
            uniqueItems: true                               | {a: 1, b: 1}     | false
            maxLength: 4294967296                           | a                | false
            minItems: 4294967296                            | []               | true
            contains: true, minContains: 2, maxContains: 1  | a                | false
            contains: {const: 1}, unevaluatedItems: false   | [1, 1]           | true
            contains: {const: 1}, unevaluatedItems: false   | [1, 2]           | false
            """)
    void keywordsKeepTheirVerdicts(String schema, String content, boolean accepted) {
        assertThat(accepts(schema, content)).isEqualTo(accepted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            contains: true, minContains: 2                  | [1]                                 | false
            contains: true, maxContains: 1                  | [1, 2]                              | false
            format: date-time                               | 2020-01-01 10:00:00Z                | true
            format: date-time                               | 2020-01-01T10:00:00Z[Europe/London] | true
            format: date-time                               | 2020-01-01T10:00:00+01.00           | true
            format: date-time                               | 2020-01-01T10:00:00.1234567891Z     | false
            format: date-time                               | 2016-12-31T23:59:60Z                | true
            format: date-time                               | 2016-12-31T23:59:60                 | true
            format: date-time                               | 2020-01-01T10:00:00.5Zx             | false
            format: date-time                               | 2017-01-01T05:29:60+05:30           | false
            format: time                                    | 10:00:00+01:00 CET                  | true
            format: time                                    | 10:00:00.1234567891Z                | false
            format: email                                   | "a\\u00a0b@example.com"             | true
            format: idn-email                               | "a\\u00a0b@example.com"             | true
            format: idn-hostname                            | a..b                                | true
            format: uri-template                            | a'b                                 | false
            $ref: "#/x/y", x: {y: {required: [{}]}}         | 1                                   | true
            $ref: "#/x/y", x: {y: {required: [null]}}       | {"null": 1}                         | true
            $ref: "#/x/y", x: {y: {dependencies: {a: [{}]}}} | 1                                  | true
            $ref: "#/x/y", x: {y: {contentEncoding: []}}    | a                                   | true
            $ref: "#/x/y", x: {y: {contentMediaType: []}}   | 1                                   | true
            $ref: "#/x/y", x: {y: {$ref: []}}               | 1                                   | false
            """)
    void draft7KeepsItsVerdicts(String schema, String content, boolean accepted) {
        assertThat(accepts(DRAFT_7 + schema, content)).isEqualTo(accepted);
    }
}
