package dev.store.server.service.configuration.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.util.Locale;

/** Parses TOML content. Dates become strings. */
final class TomlContent {
    private static final TomlMapper MAPPER = TomlMapper.builder(TomlFactory.builder()
                    .streamReadConstraints(JsonContent.CONSTRAINTS)
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private TomlContent() {}

    static JsonNode parse(String text) throws ContentParser.Malformed {
        JsonNode tree;
        try {
            tree = MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            throw JsonContent.malformed(e);
        }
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
