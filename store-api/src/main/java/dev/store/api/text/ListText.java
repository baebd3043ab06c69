package dev.store.api.text;

import dev.store.api.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Splits comma-separated lists. Whitespace around items and empty items are ignored. */
@Internal
public final class ListText {
    private static final Pattern COMMA = Pattern.compile(",");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[,;\\s\"']+");

    private ListText() {}

    /** Splits at commas only, so items may contain spaces. */
    public static List<String> texts(String list) {
        return items(COMMA, list);
    }

    /** Splits at commas, semicolons and whitespace, for items such as addresses. */
    public static List<String> words(String list) {
        return items(BETWEEN_WORDS, list);
    }

    private static List<String> items(Pattern between, String list) {
        return Arrays.stream(between.split(list, -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
