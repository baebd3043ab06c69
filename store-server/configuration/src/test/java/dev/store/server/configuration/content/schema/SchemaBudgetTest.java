package dev.store.server.configuration.content.schema;

import static dev.store.server.testing.ConfigMessages.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.internal.WorkBudget;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.JsonContent;
import dev.store.server.configuration.content.schema.JsonSchema.Violation;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests that recursive schemas get a verdict, and that schemas which would take too much are refused. */
class SchemaBudgetTest {
    private static String join(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    private static ByteString text(String json) {
        return ByteString.copyFromUtf8(json.replace('\'', '"'));
    }

    private static JsonNode tree(String json) throws ContentParser.Malformed {
        return JsonContent.parse(text(json).toStringUtf8());
    }

    private static List<Violation> violations(String schema, String content) throws ContentParser.Malformed {
        return JsonSchema.compile(text(schema)).violations(tree(content));
    }

    @ParameterizedTest
    @CsvSource({
        "oneOf, $ref, additionalProperties",
        "anyOf, $ref, unevaluatedProperties",
        "oneOf, $dynamicRef, unevaluatedProperties"
    })
    void aDeepRuleTreeGetsAVerdict(String choice, String reference, String closing) throws Exception {
        String kinds = join(
                3,
                i -> "{'type':'object','properties':{'of':{'" + reference + "':'#rule'},'op':{'const':" + i + "}},'"
                        + closing + "':false}");
        String schema = "{'$ref':'#rule','$defs':{'rule':{'$dynamicAnchor':'rule','" + choice + "':[" + kinds
                + ",{'type':'string'}]}}}";
        String open = "{'op':2,'of':".repeat(60);
        String close = "}".repeat(60);

        assertThat(violations(schema, open + "'x'" + close)).isEmpty();
        assertThat(violations(schema, open + "1" + close)).isNotEmpty();
        assertThat(violations(schema, open + "{'op':1,'extra':1}" + close)).isNotEmpty();
    }

    @Test
    void aRememberedVerdictKeepsItsDetailsAndItsEvaluatedProperties() throws Exception {
        String definitions = "'$defs':{'via':{'$ref':'#/$defs/large'},'large':{'properties':{'a':{'type':'string'}},"
                + "'allOf':[" + join(40, _ -> "{'type':'object'}") + "]}}";
        String twice = "{'allOf':[{'if':{'$ref':'#/$defs/via'},'then':true},"
                + "{'$ref':'#/$defs/via','unevaluatedProperties':false}]," + definitions + "}";
        String again = "{'if':{'$ref':'#/$defs/via'},'else':{'not':{'$ref':'#/$defs/via'}}," + definitions + "}";

        assertThat(violations(twice, "{'a':'x'}")).isEmpty();
        assertThat(violations(twice, "{'a':1}")).extracting(Violation::path).contains("/a");
        assertThat(violations(again, "{'a':1}")).isEmpty();
    }

    @Test
    void aValidationThatExceedsItsStepsFailsInsteadOfGivingAVerdict() throws Exception {
        JsonSchema schema = JsonSchema.compile(text("{'not':{'items':{'type':'string'}}}"));
        JsonNode content = tree("[" + join(1_000, _ -> "1") + "]");

        refused(ErrorCode.TOO_LARGE, () -> WorkBudget.limit("test", 100_000, () -> schema.violations(content)));
    }

    @Test
    void theSecondPlanOfARefusedWriteSpendsNoBudget() throws Exception {
        EntryName entry = new EntryName("default", "g", "a");
        AttachedSchema schema = new AttachedSchema(entry, text("{'items':{'type':'integer'}}"));
        JsonNode content = tree("[" + join(1_000, _ -> "1") + "]");
        schema.check(entry, content);

        assertThat(WorkBudget.attempt(10_000, () -> catchThrowable(() -> schema.check(entry, content))))
                .isEmpty();

        refused(ErrorCode.TOO_LARGE, () -> schema.check(entry, content));
        schema.check(entry, content);
    }

    @Test
    void patternsThatDoNotFitTogetherAreRefusedButLoadFromStorage() throws Exception {
        int count = (int) (Runtime.getRuntime().maxMemory() / 8 / 1_900_000) + 1;
        ByteString schema =
                text("{'properties':{" + join(count, i -> "'k" + i + "':{'pattern':'(a{1000}){19}" + i + "'}") + "}}");

        assertThat(refused(ErrorCode.SCHEMA_MALFORMED, () -> JsonSchema.compile(schema)))
                .hasMessageContaining("compiling it needs more than");
        assertThat(JsonSchema.compileStored(schema).violations(tree("{'k0':'a'}")))
                .hasSize(1);
    }

    @Test
    void aSchemaThatRefersOnlyToItselfIsRefusedInPlainWords() throws Exception {
        assertThatThrownBy(() -> JsonSchema.compile(text("{'$ref':'#'}"))).hasMessageContaining("recurse too deeply");
        assertThat(violations("{'properties':{'a':{'$ref':'#/properties/a'}}}", "{'a':1}"))
                .singleElement()
                .satisfies(violation -> assertThat(violation.reason()).contains("recurse too deeply"));
    }
}
