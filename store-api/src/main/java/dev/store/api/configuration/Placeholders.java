package dev.store.api.configuration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries that placeholders refer to, on members that are too old to follow them. The server replaces the
 * placeholders; its {@code PlaceholderResolver} defines the syntax.
 */
final class Placeholders {
    /** A placeholder starts with an odd number of dollar signs. The look-ahead keeps the search linear. */
    private static final Pattern START =
            Pattern.compile("(?<!\\$)(\\$++)\\{([\\w.@-]{1,128}+/[\\w.@-]{1,128}+)(?=[:}])");

    /**
     * One placeholder.
     *
     * @param key a path or a JSON pointer; null for the whole entry
     */
    record Reference(String entry, @Nullable String key) {}

    private Placeholders() {}

    static List<Reference> in(String text) {
        List<Reference> found = new ArrayList<>();
        Matcher start = START.matcher(text);
        int from = 0;
        while (start.find(from)) {
            from = start.end();
            if (start.group(1).length() % 2 == 1) {
                int end = text.indexOf('}', from);
                if (end < 0) {
                    break;
                }
                found.add(new Reference(start.group(2), end == from ? null : text.substring(from + 1, end)));
                from = end;
            }
        }
        return found;
    }

    /** The part of an entry that a placeholder inserts. Placeholders in its other parts need no permission. */
    static String inserted(ConfigVersion version, @Nullable String key) {
        if (version.secret()) {
            // The server inserts secrets as they are.
            return "";
        }
        if (key == null || version.json().isEmpty()) {
            return version.text();
        }
        Object value = key.startsWith("/")
                ? at(version.values().tree(), key)
                : version.values().find(key).orElse(null);
        return value == null ? version.text() : value.toString();
    }

    /** Follows a JSON pointer (RFC 6901). */
    private static @Nullable Object at(@Nullable Object root, String pointer) {
        Object node = root;
        for (String step : pointer.substring(1).split("/", -1)) {
            if (node instanceof Map<?, ?> map) {
                node = map.get(step.replace("~1", "/").replace("~0", "~"));
            } else if (node instanceof List<?> list
                    && step.matches("\\d{1,9}")
                    && Integer.parseInt(step) < list.size()) {
                node = list.get(Integer.parseInt(step));
            } else {
                return null;
            }
        }
        return node;
    }
}
