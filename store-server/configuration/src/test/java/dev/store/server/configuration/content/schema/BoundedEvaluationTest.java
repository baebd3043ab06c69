package dev.store.server.configuration.content.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.JsonContent;
import dev.store.server.configuration.content.schema.JsonSchema.Violation;
import dev.store.server.testing.SmallHeap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that validation takes bounded memory, and that the bounds do not change its verdict. */
class BoundedEvaluationTest {
    private static final String REGIONS = "{'anyOf':[" + times(20, "{'const':'region-%'}") + "]}";

    /** Joins copies of some JSON, each with its number in place of the percent sign. */
    private static String times(int count, String json) {
        return IntStream.range(0, count)
                .mapToObj(i -> json.replace("%", String.valueOf(i)))
                .collect(Collectors.joining(","));
    }

    private static List<Violation> violations(String schema, String content) throws ContentParser.Malformed {
        return JsonSchema.compile(ByteString.copyFromUtf8(schema.replace('\'', '"')))
                .violations(JsonContent.parse(content.replace('\'', '"')));
    }

    @Test
    void validationStopsAtTheFirstViolationsOfAnyOf() throws Exception {
        assertThat(violations("{'items':" + REGIONS + "}", "[" + times(1_000, "1") + "]"))
                .hasSize(100)
                .allMatch(violation -> violation.path().matches("/[0-4]"));
    }

    @Test
    void aViolationAfterManyFailedBranchesKeepsItsDetails() throws Exception {
        assertThat(violations("{'items':" + REGIONS + "}", "[" + times(1_000, "'region-19'") + ",1]"))
                .hasSize(20)
                .allMatch(violation -> violation.path().equals("/1000"));
    }

    @Test
    void aBranchWithDroppedErrorsEvaluatesNoProperty() throws Exception {
        String schema = "{'unevaluatedProperties':false,'anyOf':[" + times(300, "false")
                + ",{'properties':{'a':false,'b':true}},{'properties':{'a':{'properties':{'x':true}}}}]}";

        assertThat(violations(schema, "{'a':{'x':1}}")).isEmpty();
        assertThat(violations(schema, "{'a':{'x':1},'b':1}"))
                .extracting(Violation::property)
                .containsExactly("b");
    }

    @Test
    void theAnnotationsOfAValueOutliveThoseOfItsChildren() throws Exception {
        String child = "{'properties':{'x':true},'unevaluatedProperties':false}";
        String schema =
                "{'unevaluatedProperties':false,'allOf':[" + times(12, "{'properties':{'p%':" + child + "}}") + "]}";

        assertThat(violations(schema, "{" + times(12, "'p%':{'x':1}") + "}")).isEmpty();
        assertThat(violations(schema, "{" + times(13, "'p%':{'x':1}") + "}"))
                .extracting(Violation::property)
                .containsExactly("p12");
    }

    @Test
    @Tag("full")
    void noKeywordExhaustsASmallHeap() throws Exception {
        SmallHeap.run(48, LargeContent.class);
    }

    /** Validates content whose errors or annotations would not fit into the heap. */
    static final class LargeContent {
        private LargeContent() {}

        public static void main(String[] arguments) throws Exception {
            String ones = "[" + times(20_000, "1") + "]";
            String regions = "{'items':" + REGIONS + "}";
            assertThat(violations(regions, ones)).hasSize(100);
            assertThat(violations("{'oneOf':[" + regions + "]}", ones)).hasSize(100);
            assertThat(violations("{'anyOf':[" + regions + ",true]}", ones)).isEmpty();
            assertThat(violations("{'not':" + regions + "}", ones)).isEmpty();
            assertThat(violations("{'if':" + regions + ",'then':false}", ones)).isEmpty();
            assertThat(violations("{'contains':" + regions + "}", "[" + ones + "]"))
                    .hasSize(1);

            String names = "{" + times(2_000, "'p%':1") + "}";
            String longEnum = "{'enum':['" + "x".repeat(40_000) + "']}";
            assertThat(violations("{'not':{'propertyNames':" + longEnum + "}}", names))
                    .isEmpty();
            String open = "{'unevaluatedProperties':false,'allOf':[" + times(600, "{'additionalProperties':{}}") + "]}";
            assertThat(violations(open, names)).isEmpty();
            String closed = "{'unevaluatedProperties':false,'allOf':[" + times(20, "{'properties':{'a':true}}") + "]}";
            assertThat(violations("{'items':" + closed + "}", "[" + times(15_000, "{'a':1}") + "]"))
                    .isEmpty();
        }
    }
}
