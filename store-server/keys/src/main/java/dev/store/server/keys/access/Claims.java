package dev.store.server.keys.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The verified claims of a caller, looked up by dotted paths such as {@code realm_access.roles}. */
record Claims(Map<String, ?> all) {
    /** The claim at a path; null if there is none. */
    @Nullable
    Object find(String path) {
        return find(all, path);
    }

    /** The values of a claim as strings: one for a scalar, and one for each item of a list or each word of {@code scope}. */
    List<String> values(String path) {
        Object claim = find(path);
        if (claim instanceof String words && path.equals("scope")) {
            return List.of(words.split(" "));
        }
        Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
        return values.filter(value -> value instanceof String || value instanceof Boolean || value instanceof Number)
                .map(String::valueOf)
                .toList();
    }

    /** A name may itself contain dots, as {@code kubernetes.io} does, so the longest name that exists wins at each level. */
    private static @Nullable Object find(Map<?, ?> level, String path) {
        if (level.containsKey(path)) {
            return level.get(path);
        }
        for (int dot = path.lastIndexOf('.'); dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (level.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                return find(nested, path.substring(dot + 1));
            }
        }
        return null;
    }
}
