package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.json.JsonMappers;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The fields of a request: a JSON object, or the parameters of a query and a form. Null and empty values count as absent. */
record Fields(ObjectNode node) {
    /** A listener request with 3,000 entries, the most that a client sends, has about 30,000 tokens. */
    private static final int MAX_TOKENS = 200_000;

    private static final int MAX_PARAMETERS = 256;
    private static final JsonMapper JSON =
            JsonMappers.mapper(JsonMappers.limits().maxTokenCount(MAX_TOKENS)).build();

    static Fields ofJson(String what, byte[] json) {
        try {
            if (JSON.readTree(json) instanceof ObjectNode object) {
                return new Fields(object);
            }
        } catch (JacksonException e) {
            // The parser's message would quote the input.
        }
        throw new StoreException(
                ErrorCode.INVALID_ARGUMENT,
                what + ": not valid (expected: a JSON object with at most " + MAX_TOKENS + " tokens)");
    }

    /** Parses URL-encoded parameters, in which each character is one byte. Of a repeated name, the first value counts. */
    static Fields ofForm(String form) {
        ObjectNode parameters = Json.object();
        int count = 0;
        for (String pair : Splitter.on('&').omitEmptyStrings().split(form)) {
            if (++count > MAX_PARAMETERS) {
                throw ConfigRequests.tooLarge("parameters", "more than " + MAX_PARAMETERS, MAX_PARAMETERS);
            }
            int equals = pair.indexOf('=');
            if (equals > 0) {
                parameters.putIfAbsent(
                        decode(pair.substring(0, equals)), parameters.stringNode(decode(pair.substring(equals + 1))));
            }
        }
        return new Fields(parameters);
    }

    private static String decode(String encoded) {
        try {
            byte[] bytes =
                    URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, "query or form: not valid (expected: percent-encoded UTF-8)");
        }
    }

    static StoreException invalid(String field, String value, String expected) {
        return ConfigRequests.invalid(field, value, expected);
    }

    boolean has(String name) {
        return node.path(name).isContainer() || !text(name).isEmpty();
    }

    /** The value of the first of these fields that is present; otherwise empty. */
    String text(String... names) {
        for (String name : names) {
            JsonNode value = node.path(name);
            if (value.isContainer()) {
                throw invalid(name, "an object or an array", "a single value");
            }
            String text = value.isNull() || value.isMissingNode() ? "" : value.asString();
            if (!text.isEmpty()) {
                return text;
            }
        }
        return "";
    }

    /** A required name without control characters. */
    static String name(String field, String value, int maxCharacters) {
        if (value.isBlank() || value.length() > maxCharacters || value.chars().anyMatch(Character::isISOControl)) {
            throw invalid(field, value, "1 to " + maxCharacters + " characters without control characters");
        }
        return value;
    }

    boolean flag(String name, boolean absent) {
        return switch (text(name).toLowerCase(Locale.ROOT)) {
            case "" -> absent;
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(name, text(name), "true or false");
        };
    }

    int number(String name, int absent, int least, int most) {
        Integer number = has(name) ? Ints.tryParse(text(name)) : Integer.valueOf(absent);
        if (number == null || number < least || number > most) {
            throw invalid(name, text(name), least + " to " + most);
        }
        return number;
    }

    /** A nested object, which a form has as JSON text. It is empty if the field is absent. */
    Fields object(String name) {
        if (node.path(name) instanceof ObjectNode object) {
            return new Fields(object);
        }
        String json = text(name);
        return json.isEmpty() || json.equals("null")
                ? new Fields(Json.object())
                : ofJson(name, json.getBytes(StandardCharsets.UTF_8));
    }

    List<Fields> objects(String name, int most) {
        JsonNode list = node.path(name);
        if (!list.isArray() && has(name)) {
            throw invalid(name, "not an array", "an array of objects");
        }
        if (list.size() > most) {
            throw ConfigRequests.tooLarge(name, String.valueOf(list.size()), most);
        }
        List<Fields> objects = new ArrayList<>(list.size());
        for (JsonNode item : list) {
            if (!(item instanceof ObjectNode object)) {
                throw invalid(name, "an item that is no object", "an array of objects");
            }
            objects.add(new Fields(object));
        }
        return objects;
    }

    /** All fields that are not null, sorted by name. */
    Map<String, String> strings() {
        Map<String, String> strings = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            if (!field.getValue().isNull()) {
                strings.put(field.getKey(), text(field.getKey()));
            }
        }
        return strings;
    }

    /** Omits the values, which may be passwords. */
    @Override
    public String toString() {
        return node.propertyNames().toString();
    }
}
