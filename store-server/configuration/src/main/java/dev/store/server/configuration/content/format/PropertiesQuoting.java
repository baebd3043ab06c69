package dev.store.server.configuration.content.format;

import dev.store.api.v1.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * Escapes placeholder values for properties files. A backslash always starts an escape, and the first separator of a
 * line terminates the key.
 */
final class PropertiesQuoting implements Quoting {
    private final String content;

    PropertiesQuoting(String content) {
        this.content = content;
    }

    @Override
    public @Nullable String write(int start, int end, Value value) {
        int line = lineStart(start);
        String before = content.substring(line, start).stripLeading();
        if (before.startsWith("#") || before.startsWith("!")) {
            return Quoting.oneLine(value.text());
        }
        ConfigType included = value.wholeOf();
        if (included != null && before.isEmpty() && restOfLine(end).isBlank()) {
            // A placeholder alone on its line includes the lines of the other entry.
            return value.text();
        }
        int separator = separator(before);
        boolean first = separator < 0 || before.substring(separator).chars().allMatch(c -> " \t\f=:".indexOf(c) >= 0);
        return escaped(value.text(), separator < 0, first);
    }

    /** The start of the logical line. A line that ends with an odd number of backslashes continues on the next one. */
    private int lineStart(int at) {
        int start = at;
        while (start > 0) {
            int feed = content.lastIndexOf('\n', start - 1);
            int end = feed > 0 && content.charAt(feed - 1) == '\r' ? feed - 1 : feed;
            int slashes = 0;
            while (end - slashes > 0 && content.charAt(end - slashes - 1) == '\\') {
                slashes++;
            }
            if (feed < 0 || slashes % 2 == 0) {
                return feed + 1;
            }
            start = feed;
        }
        return 0;
    }

    private String restOfLine(int from) {
        int feed = content.indexOf('\n', from);
        return content.substring(from, feed < 0 ? content.length() : feed);
    }

    private static int separator(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (" \t\f=:".indexOf(c) >= 0) {
                return i;
            }
        }
        return -1;
    }

    private static String escaped(String text, boolean key, boolean first) {
        StringBuilder result = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> result.append("\\n");
                case '\r' -> result.append("\\r");
                case '\f' -> result.append("\\f");
                case '\t' -> result.append("\\t");
                default -> {
                    boolean meansMore =
                            c == '\\' || (key && " =:#!".indexOf(c) >= 0) || (first && i == 0 && " =:".indexOf(c) >= 0);
                    result.append(meansMore ? "\\" : "").append(c);
                }
            }
        }
        return result.toString();
    }
}
