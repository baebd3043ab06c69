package dev.store.api.configuration;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads JSON into unmodifiable plain Java values. */
final class JsonParser {
    private static final int MAX_DEPTH = 501;

    private JsonParser() {}

    /** Maps, lists, strings, longs, big integers, doubles, booleans and null. */
    static @Nullable Object parse(String text) {
        return parse(text, Double::valueOf);
    }

    /** Like {@link #parse}, but returns decimals as strings instead of doubles. */
    static @Nullable Object parseWritten(String text) {
        return parse(text, digits -> digits);
    }

    private static @Nullable Object parse(String text, Function<String, Object> decimal) {
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setNestingLimit(MAX_DEPTH);
        try {
            Object value = value(reader, decimal);
            // Throws if more follows.
            JsonToken _ = reader.peek();
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "json: invalid at " + reader.getPath() + " (expected: one JSON value)", e);
        }
    }

    private static @Nullable Object value(JsonReader reader, Function<String, Object> decimal) throws IOException {
        return switch (reader.peek()) {
            case BEGIN_OBJECT -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                reader.beginObject();
                while (reader.hasNext()) {
                    map.put(reader.nextName(), value(reader, decimal));
                }
                reader.endObject();
                yield Collections.unmodifiableMap(map);
            }
            case BEGIN_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                reader.beginArray();
                while (reader.hasNext()) {
                    list.add(value(reader, decimal));
                }
                reader.endArray();
                yield Collections.unmodifiableList(list);
            }
            case NUMBER -> number(reader.nextString(), decimal);
            case BOOLEAN -> reader.nextBoolean();
            case NULL -> {
                reader.nextNull();
                yield null;
            }
            case STRING, NAME, END_OBJECT, END_ARRAY, END_DOCUMENT -> reader.nextString();
        };
    }

    private static Object number(String digits, Function<String, Object> decimal) {
        if (digits.matches("-?\\d{1,18}")) {
            return Long.valueOf(digits);
        }
        return digits.matches("-?\\d+") ? new BigInteger(digits) : decimal.apply(digits);
    }
}
