package dev.store.kubernetes;

import com.google.common.base.Splitter;
import java.util.List;

/** Matches Store names against patterns in which {@code *} stands for any characters. */
final class NamePatterns {
    private NamePatterns() {}

    static void validate(String flag, List<String> patterns) {
        for (String pattern : patterns) {
            if (!Names.isStoreName(pattern.replace('*', 'x'))) {
                throw new IllegalArgumentException(
                        flag + ": \"" + pattern + "\" (expected: 1 to 128 characters of A-Z a-z 0-9 . _ - : @ *)");
            }
        }
    }

    static boolean anyMatch(List<String> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    private static boolean matches(String pattern, String name) {
        List<String> parts = Splitter.on('*').splitToList(pattern);
        if (parts.size() == 1) {
            return pattern.equals(name);
        }
        int position = 0;
        for (String part : parts.subList(0, parts.size() - 1)) {
            int found = name.indexOf(part, position);
            if (found < 0) {
                return false;
            }
            position = found + part.length();
        }
        return name.startsWith(parts.get(0)) && name.substring(position).endsWith(parts.get(parts.size() - 1));
    }
}
