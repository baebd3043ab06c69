package dev.store.server.consul.protocol;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.linecorp.armeria.common.HttpData;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.JsonChunks;
import dev.store.server.kernel.http.JsonErrors;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes JSON with the conventions of Go: field names are case-insensitive, and {@code null} means that a
 * field is absent.
 */
public final class ConsulJson {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_QUOTED_CHARACTERS = 100;
    private static final ObjectMapper MAPPER = JsonMappers.mapper(
                    JsonMappers.limits().maxNestingDepth(MAX_DEPTH))
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private ConsulJson() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    /** An array of strings. */
    public static ArrayNode array(Iterable<String> strings) {
        ArrayNode array = array();
        strings.forEach(array::add);
        return array;
    }

    /**
     * A write-only array whose elements are built one at a time during serialization, because a tree needs several
     * times the memory of its text.
     */
    public static <T> JsonNode lazyArray(Iterable<T> elements, Function<T, JsonNode> form) {
        return JsonChunks.array(Iterables.transform(elements, form::apply));
    }

    /** A write-only object with the wanted elements of all groups, each under the value of one of its fields. The last group wins. */
    public static JsonNode lazyObject(List<List<ObjectNode>> groups, Predicate<JsonNode> wanted, String field) {
        List<ObjectNode> elements = LazyLists.distinct(
                Lists.reverse(groups), wanted, element -> element.path(field).asString());
        return JsonChunks.object(Lists.transform(
                elements, element -> Map.entry(element.path(field).asString(), element)));
    }

    /** An object with string values. */
    public static ObjectNode object(Map<String, String> strings) {
        ObjectNode object = object();
        strings.forEach(object::put);
        return object;
    }

    /** Parses a request body as an object. An empty body gives an empty object. */
    public static JsonNode read(HttpData body) {
        JsonNode read = any(body);
        if (read.isMissingNode()) {
            return object();
        }
        if (!read.isObject()) {
            throw ConsulException.badRequest(
                    "Request decode failed: " + sanitize(read.toString()) + " (expected: object)");
        }
        return read;
    }

    /** Parses a request body as an array; fails if the body is empty. */
    public static JsonNode readList(HttpData body) {
        JsonNode read = any(body);
        if (!read.isArray() && (body.isEmpty() || !read.isMissingNode())) {
            throw ConsulException.badRequest("Failed to parse body: expected an array of operations");
        }
        return read;
    }

    /** Parses a request body; a missing node if it is empty or {@code null}. */
    private static JsonNode any(HttpData body) {
        try {
            JsonNode read = MAPPER.readTree(body.array());
            return read.isNull() ? MissingNode.getInstance() : read;
        } catch (JacksonIOException e) {
            throw ConsulException.badRequest("Request decode failed");
        } catch (JacksonException e) {
            throw ConsulException.badRequest("Request decode failed: " + JsonErrors.reason(e));
        }
    }

    public static byte[] write(JsonNode node, boolean pretty) {
        return pretty
                ? MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(node)
                : MAPPER.writeValueAsBytes(node);
    }

    /** Finds a field by name, ignoring case and underscores; a missing node if it is absent or null. */
    public static JsonNode field(JsonNode object, String name) {
        JsonNode exact = object.path(name);
        if (!exact.isMissingNode()) {
            return exact.isNull() ? MissingNode.getInstance() : exact;
        }
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!field.getValue().isNull() && field.getKey().replace("_", "").equalsIgnoreCase(name)) {
                return field.getValue();
            }
        }
        return MissingNode.getInstance();
    }

    /** A string field; empty if it is missing. */
    public static String text(JsonNode object, String name) {
        JsonNode value = field(object, name);
        if (!value.isMissingNode() && !value.isString()) {
            throw typeError(name, value, "string");
        }
        return value.asString("");
    }

    /** A boolean; false if it is missing. */
    public static boolean flag(JsonNode object, String name) {
        JsonNode value = field(object, name);
        if (!value.isMissingNode() && !value.isBoolean()) {
            throw typeError(name, value, "bool");
        }
        return value.asBoolean(false);
    }

    /** A duration as a Go string or in nanoseconds; zero if it is missing. */
    public static Duration duration(JsonNode object, String name) {
        JsonNode given = field(object, name);
        if (given.isMissingNode() || (given.isString() && given.asString().isEmpty())) {
            return Duration.ZERO;
        }
        Duration duration = given.isString()
                ? GoDuration.parse(given.asString())
                : LenientJson.fitsLong(given) && LenientJson.toLong(given) >= 0
                        ? Duration.ofNanos(LenientJson.toLong(given))
                        : null;
        if (duration == null) {
            throw ConsulException.badRequest("Request decode failed: " + name + ": invalid duration "
                    + sanitize(given.toString()) + " (expected: a duration such as \"10s\")");
        }
        return duration;
    }

    /** Field names, separated by spaces, in the form that {@link #requireKnown} takes. */
    public static Set<String> names(String names) {
        return Set.of(names.toLowerCase(Locale.ROOT).split(" "));
    }

    /**
     * Fails if an object has a field that the route does not implement. A field with a zero value requests nothing, so
     * it is accepted: clients of newer Consul versions send many of those.
     */
    public static void requireKnown(JsonNode object, Set<String> known) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!known.contains(field.getKey().replace("_", "").toLowerCase(Locale.ROOT))
                    && !isZero(field.getValue())) {
                throw ConsulException.badRequest("Request decode failed: json: unknown field "
                        + quoteForError(field.getKey()) + "; Store does not support it here, so leave it out");
            }
        }
    }

    /** Whether a value is Go's zero value, or an object that has only zero values. */
    public static boolean isZero(JsonNode value) {
        if (value.isObject()) {
            return value.properties().stream().allMatch(field -> isZero(field.getValue()));
        }
        return switch (value.getNodeType()) {
            case STRING -> value.asString().isEmpty();
            case NUMBER -> value.numberValue().doubleValue() == 0;
            case BOOLEAN -> !value.asBoolean();
            default -> value.isEmpty();
        };
    }

    /** An integer field; 0 if it is missing. */
    public static int number(JsonNode object, String name) {
        JsonNode value = field(object, name);
        if (!value.isMissingNode() && !(value.isIntegralNumber() && value.canConvertToInt())) {
            throw typeError(name, value, "int");
        }
        return value.asInt(0);
    }

    /** An object field; an empty object if it is missing. */
    public static JsonNode objectField(JsonNode object, String name) {
        JsonNode value = field(object, name);
        if (value.isMissingNode()) {
            return object();
        }
        if (!value.isObject()) {
            throw typeError(name, value, "object");
        }
        return value;
    }

    /** An array field; an empty array if it is missing. */
    public static JsonNode list(JsonNode object, String name) {
        JsonNode value = field(object, name);
        if (value.isMissingNode()) {
            return array();
        }
        if (!value.isArray()) {
            throw typeError(name, value, "array");
        }
        return value;
    }

    /** An object field with string values, as a map. */
    public static Map<String, String> strings(JsonNode object, String name) {
        Map<String, String> strings = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : objectField(object, name).properties()) {
            if (!entry.getValue().isNull() && !entry.getValue().isString()) {
                throw typeError(name + "." + entry.getKey(), entry.getValue(), "string");
            }
            strings.put(
                    entry.getKey(),
                    entry.getValue().isNull() ? "" : entry.getValue().stringValue());
        }
        return strings;
    }

    public static ConsulException typeError(String name, JsonNode value, String expected) {
        return ConsulException.badRequest(
                "Request decode failed: " + name + ": " + sanitize(value.toString()) + " (expected: " + expected + ")");
    }

    /** Quotes client input for an error message: truncated, and with control characters replaced. */
    public static String quoteForError(String text) {
        return "\"" + sanitize(text) + "\"";
    }

    private static String sanitize(String text) {
        StringBuilder sanitize = new StringBuilder();
        text.codePoints()
                .limit(MAX_QUOTED_CHARACTERS)
                .forEach(point -> sanitize.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return sanitize.append(text.length() > MAX_QUOTED_CHARACTERS ? "…" : "").toString();
    }
}
