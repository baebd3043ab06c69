package dev.store.api.text;

import dev.store.api.Internal;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Lists in one text: items with commas between. Blanks around an item, and places without one, mean nothing. */
@Internal
public final class ListText {
    private static final Pattern COMMA = Pattern.compile(",");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[,;\\s\"']+");

    private ListText() {}

    /** The items of a list of texts, which may hold blanks. */
    public static List<String> texts(String list) {
        return items(COMMA, list);
    }

    /** The items of a list of what holds no blanks, such as addresses; blanks, line ends and semicolons part these as well. */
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
