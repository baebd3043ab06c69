package dev.store.compat.differential.zookeeper;

import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats paths and data for comparisons and failure messages. */
final class Texts {
    private static final int SHOWN_CHARACTERS = 100;

    private Texts() {}

    /** Quotes a string and escapes all but printable ASCII. A long string becomes its length and hash. */
    static String quote(@Nullable String text) {
        if (text == null) {
            return "null";
        }
        if (text.length() > SHOWN_CHARACTERS) {
            return "<" + text.length() + " characters, hash " + text.hashCode() + ">";
        }
        return text.chars()
                .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "\\u%04x".formatted(c))
                .collect(Collectors.joining("", "'", "'"));
    }
}
