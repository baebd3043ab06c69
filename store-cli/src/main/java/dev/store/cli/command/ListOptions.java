package dev.store.cli.command;

import dev.store.api.text.ListText;
import java.util.List;

/** Parses list options, which may be repeated, comma-separated, or both. */
public final class ListOptions {
    private ListOptions() {}

    /**
     * Returns the items of all occurrences of an option.
     *
     * @param name the option's name, for the error message
     */
    public static List<String> parse(String name, List<String> typed) {
        List<String> items = ListText.texts(String.join(",", typed));
        if (items.isEmpty() && !typed.isEmpty()) {
            // For example, --tag "$UNSET". An empty filter must not silently match everything.
            throw new IllegalArgumentException(name + ": empty (expected: at least one item, or no " + name + ")");
        }
        return items;
    }
}
