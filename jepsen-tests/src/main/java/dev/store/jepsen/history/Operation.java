package dev.store.jepsen.history;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One operation in a history: an invocation paired with its completion.
 *
 * @param begin the invocation
 * @param end the completion, or null if none was recorded, in which case the outcome is unknown
 */
public record Operation(Op begin, @Nullable Op end) {
    /** OK, FAIL, or INFO if the outcome is unknown. */
    public OpType outcome() {
        return end == null ? OpType.INFO : end.type();
    }

    /** The function, such as {@code read}. */
    public String f() {
        return begin.f();
    }

    /** The key of the operation, or an empty string if none was recorded. */
    public String key() {
        return begin.extra().get("key") instanceof String key ? key : "";
    }

    /** The value of the invocation. */
    public @Nullable Object argument() {
        return begin.value();
    }

    /** The value of the completion, or null. */
    public @Nullable Object result() {
        return end == null ? null : end.value();
    }

    /** The additional fields of the completion. */
    public Map<String, Object> fields() {
        return end == null ? Map.of() : end.extra();
    }

    /** The value of a numeric field of the completion, or -1. */
    public long number(String field) {
        return fields().get(field) instanceof Long number ? number : -1;
    }

    /**
     * The history index after which the operation cannot take effect. {@code Long.MAX_VALUE} for an unknown outcome.
     */
    public long endIndex() {
        return end == null || end.type() == OpType.INFO ? Long.MAX_VALUE : end.index();
    }

    @Override
    public String toString() {
        String what =
                "#" + begin.index() + " process " + begin.process() + " " + begin.f() + " " + Edn.write(argument());
        return end == null
                ? what + " -> ?"
                : what + " -> " + end.type().word() + " " + Edn.write(result()) + " "
                        + Edn.write(new java.util.TreeMap<>(fields())) + " #" + end.index();
    }
}
