package dev.store.server.configuration.content.format;

import org.jspecify.annotations.Nullable;

/** Escapes placeholder values for TOML's four kinds of strings, and for comments. */
final class TomlQuoting implements Quoting {
    private static final String[] STRINGS = {"\"\"\"", "'''", "\"", "'"};

    private final String content;
    private int position;
    /** The delimiter that closes the current string or comment; empty outside of both. */
    private String open = "";

    TomlQuoting(String content) {
        this.content = content;
    }

    @Override
    public @Nullable String write(int start, int end, Value value) {
        while (position < start) {
            advance();
        }
        return switch (open) {
            case "\"", "\"\"\"" -> Quoting.escaped(value.text());
            case "'" -> fits(value.text(), "'", false);
            case "'''" -> fits(value.text(), "'", true);
            case "\n" -> Quoting.oneLine(value.text());
            default -> value.text();
        };
    }

    private static @Nullable String fits(String text, String quote, boolean lineFeeds) {
        return text.contains(quote) || !Quoting.printable(text, lineFeeds) ? null : text;
    }

    private void advance() {
        if (open.isEmpty()) {
            for (String quote : STRINGS) {
                if (content.startsWith(quote, position)) {
                    open = quote;
                    position += quote.length();
                    return;
                }
            }
            open = content.charAt(position) == '#' ? "\n" : "";
            position++;
        } else if (content.startsWith(open, position)) {
            position += open.length();
            open = "";
        } else {
            position += open.startsWith("\"") && content.charAt(position) == '\\' ? 2 : 1;
        }
    }
}
