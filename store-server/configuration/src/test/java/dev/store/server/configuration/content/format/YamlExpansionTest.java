package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Small YAML content that could take a member's whole heap, or minutes of its CPU time. */
class YamlExpansionTest {
    @Test
    void allDocumentsShareTheLimitOnKeysThatAreCollections() throws ContentParser.Malformed {
        String document = "---\n" + "? ".repeat(15) + "[k]\n";

        assertThat(YamlContent.documents(document)).hasSize(1);
        assertThatThrownBy(() -> YamlContent.documents(document.repeat(20)))
                .hasMessageContaining("keys that are collections");
    }

    @Test
    void anAliasDoesNotCopyALongScalar() throws ContentParser.Malformed {
        JsonNode tree = YamlContent.documents("- &a [!!binary " + "AAAA ".repeat(20) + "]\n- *a")
                .get(0);

        assertThat(tree.at("/1/0").asString())
                .hasSize(80)
                .isSameAs(tree.at("/0/0").asString());
    }

    @Test
    void mergeKeysAreLimitedEvenIfTheResultIsSmall() throws ContentParser.Malformed {
        String base =
                IntStream.range(0, 2_000).mapToObj(i -> "k" + i).collect(Collectors.joining(",", "- &a {", "}\n"));

        assertThat(YamlContent.documents(base + "- <<: [*a, *a]").get(0).path(1))
                .hasSize(2_000);
        assertThatThrownBy(() -> YamlContent.documents(base + "- <<: [" + "*a,".repeat(600) + "]"))
                .hasMessageContaining("merge keys copy more than");
    }

    @Test
    void manyRunsOfZerosThatAreNoNumbersStayText() throws ContentParser.Malformed {
        String zeros = "0".repeat(990) + "x";

        assertThat(YamlContent.documents(("- !x " + zeros + "\n").repeat(500)).get(0))
                .extracting(JsonNode::stringValue)
                .containsOnly(zeros);
    }
}
