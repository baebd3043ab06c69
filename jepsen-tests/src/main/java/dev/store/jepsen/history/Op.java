package dev.store.jepsen.history;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One event of a history: the invocation or the completion of an operation.
 *
 * @param index the position in the history, from 0; indexes are in real-time order
 * @param time nanoseconds since the start of the history
 * @param process the single-threaded logical client; it is never reused after an {@link OpType#INFO}
 * @param type whether this is an invocation, or which outcome the operation had
 * @param f the function, such as {@code read}
 * @param value the argument or result: null, Boolean, Long, String, or a List or Map of these
 * @param extra additional fields, such as {@code revision}, {@code node} and {@code error}
 */
public record Op(
        long index,
        long time,
        long process,
        OpType type,
        String f,
        @Nullable Object value,
        Map<String, Object> extra) {

    public Op {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(f, "f");
        extra = Map.copyOf(extra);
    }

    /** Converts the event to a map, with Jepsen's keys first and then the additional fields by name. */
    public Map<String, @Nullable Object> toMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("process", process);
        map.put("type", new Keyword(type.word()));
        map.put("f", new Keyword(f));
        map.put("value", value);
        map.put("time", time);
        map.put("index", index);
        map.putAll(new TreeMap<>(extra));
        return map;
    }

    /** The inverse of {@link #toMap}. */
    static Op ofMap(Map<?, ?> map) {
        Map<String, Object> extra = new TreeMap<>();
        map.forEach((key, value) -> {
            String name = String.valueOf(key);
            if (value != null && !FIELDS.contains(name)) {
                extra.put(name, value);
            }
        });
        return new Op(
                number(map, "index"),
                number(map, "time"),
                number(map, "process"),
                OpType.ofWord(word(map, "type")),
                word(map, "f"),
                map.get("value"),
                extra);
    }

    private static final java.util.Set<String> FIELDS =
            java.util.Set.of("process", "type", "f", "value", "time", "index");

    private static long number(Map<?, ?> map, String key) {
        if (map.get(key) instanceof Long number) {
            return number;
        }
        throw new IllegalArgumentException(":" + key + " " + map.get(key) + " (expected: an integer)");
    }

    private static String word(Map<?, ?> map, String key) {
        Object value = map.get(key);
        if (value instanceof Keyword keyword) {
            return keyword.name();
        }
        throw new IllegalArgumentException(":" + key + " " + value + " (expected: a keyword)");
    }
}
