package dev.store.server.configuration.content.format;

import dev.store.api.format.JsonComments;
import dev.store.api.v1.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * Quotes and escapes placeholder values for a format, so that a value cannot change the structure around it. One
 * instance handles the placeholders of one content, in order.
 */
interface Quoting {
    /**
     * The value of a placeholder.
     *
     * @param text the value
     * @param wholeOf the type of the referenced entry if the value is its whole content; null if it is the value of a
     *     key
     * @param secretString whether it is a string from a secret entry, which no parser may spell differently
     */
    record Value(String text, @Nullable ConfigType wholeOf, boolean secretString) {}

    /**
     * Returns the escaped value, or null if it cannot be represented at this position.
     *
     * @param start the offset of the placeholder
     * @param end the offset just after the placeholder
     */
    @Nullable
    String write(int start, int end, Value value);

    static Quoting of(ConfigType type, String content) {
        return switch (type) {
            case CONFIG_TYPE_JSON -> json(content);
            case CONFIG_TYPE_YAML -> new YamlQuoting(content);
            case CONFIG_TYPE_TOML -> new TomlQuoting(content);
            case CONFIG_TYPE_PROPERTIES -> new PropertiesQuoting(content);
            case CONFIG_TYPE_XML -> new XmlQuoting(content);
            case CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV ->
                throw new IllegalArgumentException(type + " needs AssignmentsRewriter");
            case CONFIG_TYPE_TEXT, UNRECOGNIZED -> (start, end, value) -> value.text;
        };
    }

    /** In well-formed JSON, a placeholder is in a string or in a comment. A value could end a comment, so it is not inserted there. */
    private static Quoting json(String content) {
        String strict = JsonComments.blank(content);
        return (start, end, value) -> strict.charAt(start) == ' ' ? content.substring(start, end) : escaped(value.text);
    }

    /** Escapes a string for use in double quotes. The result is valid in JSON, TOML and YAML. */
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

    /** Whether a string has only printable characters, tabs and, if allowed, line feeds. */
    static boolean printable(String text, boolean lineFeeds) {
        return text.chars().noneMatch(c -> unprintable((char) c) && c != '\t' && !(lineFeeds && c == '\n'));
    }

    /** Replaces line breaks with spaces, so that a value cannot break out of a comment. */
    static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }
}
