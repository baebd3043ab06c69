package dev.store.server.configuration.content.format;

import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.toml.TomlFactory;
import tools.jackson.dataformat.toml.TomlMapper;

/** Parses TOML content. Dates become strings. */
final class TomlContent {
    private static final TomlMapper MAPPER = TomlMapper.builder(TomlFactory.builder()
                    .streamReadConstraints(JsonContent.CONSTRAINTS)
                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private TomlContent() {}

    static JsonNode parse(String text) throws ContentParser.Malformed {
        JsonNode tree;
        try {
            tree = MAPPER.readTree(text);
        } catch (JacksonException e) {
            throw JsonContent.malformed(e);
        }
        TomlVersion.requireVersion10(text);
        TreeSize.check(tree);
        return written(tree);
    }

    /** The parser does not keep the spelling of numbers, so approximate it from the BigDecimal. */
    private static JsonNode written(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(written(field.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, written(array.get(i)));
            }
        } else if (node instanceof DecimalNode number) {
            return VerbatimDecimal.of(
                    number.decimalValue().toString().replace("E+", "e").toLowerCase(Locale.ROOT));
        }
        return node;
    }
}
