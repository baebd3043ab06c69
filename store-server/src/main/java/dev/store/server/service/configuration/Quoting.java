package dev.store.server.service.configuration;

import dev.store.api.v1.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * Quotes and escapes placeholder values for a format, so that a value cannot change the structure around it. One
 * instance handles the placeholders of one content, in order.
 */
interface Quoting {
    /**
     * What a placeholder stands for.
     *
     * @param text the value
     * @param wholeOf the type of the entry if it is its whole content; null for the value of a key
     */
    record Value(String text, @Nullable ConfigType wholeOf) {}

    /**
     * The value as it is to be written; null if it cannot stand there.
     *
     * @param start where the placeholder begins
     * @param end where the text after it begins
     */
    @Nullable
    String write(int start, int end, Value value);

    static Quoting of(ConfigType type, String content) {
        return switch (type) {
            // Outside of strings there are none, or the content would not be well-formed.
            case CONFIG_TYPE_JSON -> (start, end, value) -> escaped(value.text);
            case CONFIG_TYPE_YAML -> YamlQuoting.of(content);
            case CONFIG_TYPE_TOML -> new TomlQuoting(content);
            case CONFIG_TYPE_PROPERTIES -> new PropertiesQuoting(content);
            case CONFIG_TYPE_XML -> new XmlQuoting(content);
            case CONFIG_TYPE_TEXT, UNRECOGNIZED -> (start, end, value) -> value.text;
        };
    }

    /** A text as it stands between double quotes in JSON, TOML and YAML alike. */
    static String escaped(String text) {
        StringBuilder result = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> result.append('\\').append(c);
                case '\n' -> result.append("\\n");
                case '\r' -> result.append("\\r");
                case '\t' -> result.append("\\t");
                default -> {
                    if (unprintable(c)) {
                        result.append(String.format("\\u%04x", (int) c));
                    } else {
                        result.append(c);
                    }
                }
            }
        }
        return result.toString();
    }

    private static boolean unprintable(char c) {
        return Character.isISOControl(c) || c == '\u2028' || c == '\u2029' || c == '\ufeff' || c >= '\ufffe';
    }

    /** Whether a text has nothing but what can be seen, tabs and, if they are allowed, line feeds. */
    static boolean printable(String text, boolean lineFeeds) {
        return text.chars().noneMatch(c -> unprintable((char) c) && c != '\t' && !(lineFeeds && c == '\n'));
    }

    /** A text for a comment, which must not end before its line does. */
    static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }
}
