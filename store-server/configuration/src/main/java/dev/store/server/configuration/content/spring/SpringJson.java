package dev.store.server.configuration.content.spring;

import dev.store.api.Limits;
import dev.store.api.format.JsonComments;
import dev.store.server.kernel.json.JsonMappers;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads JSON into the same properties that Spring Boot's YAML parser would produce. */
public final class SpringJson {
    private static final JsonFactory JSON = JsonMappers.factory(JsonMappers.limits()
                    .maxStringLength(Limits.CONFIG_TREE_BYTES)
                    .maxNumberLength(Limits.CONFIG_TREE_BYTES)
                    .maxNameLength(Limits.CONFIG_TREE_BYTES))
            .build();

    private final FlatProperties flat;
    private final JsonParser parser;

    private SpringJson(JsonParser parser, BiConsumer<String, Property> listener) {
        this.flat = new FlatProperties(listener);
        this.parser = parser;
    }

    /** Returns the properties as one document, or no document for {@code null}. */
    public static List<Map<String, Property>> read(String json, BiConsumer<String, Property> listener) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), JsonComments.blank(json))) {
            SpringJson reader = new SpringJson(parser, listener);
            JsonToken first = parser.nextToken();
            if (first != null && first != JsonToken.VALUE_NULL) {
                reader.flat.startDocument();
                reader.flatten(first == JsonToken.START_OBJECT ? "" : FlatProperties.NOT_A_MAP, 0);
            }
            return reader.flat.documents();
        } catch (JacksonException e) {
            throw new UnreadableFileException("it is not valid JSON");
        }
    }

    private void flatten(String name, int depth) {
        flat.step(depth);
        JsonToken token = parser.currentToken();
        if (!token.isStructStart()) {
            flat.put(name, new Property(scalar(token), null));
            return;
        }
        int count = 0;
        for (; !parser.nextToken().isStructEnd(); count++) {
            String key = "[" + count + "]";
            if (token == JsonToken.START_OBJECT) {
                key = parser.currentName();
                parser.nextToken();
            }
            flatten(flat.child(name, key), depth + 1);
        }
        if (count == 0 && depth > 0) {
            flat.put(name, new Property("", null));
        }
    }

    private Object scalar(JsonToken token) {
        return switch (token) {
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NUMBER_INT -> parser.getBigIntegerValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_STRING -> parser.getString();
            default -> "";
        };
    }
}
