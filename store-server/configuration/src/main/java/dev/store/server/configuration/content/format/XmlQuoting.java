package dev.store.server.configuration.content.format;

import dev.store.api.v1.ConfigType;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Escapes placeholder values for XML text, attributes, CDATA sections and comments. */
final class XmlQuoting implements Quoting {
    private static final Pattern DECLARATION = Pattern.compile("^\\s*<\\?xml\\s[^>]*\\?>\\s*");
    private static final String CDATA_END = "]]>";
    private static final String COMMENT_END = "-->";

    private final String content;
    private int position;
    /** The delimiter that closes the current construct; empty in character data. */
    private String open = "";

    XmlQuoting(String content) {
        this.content = content;
    }

    @Override
    public @Nullable String write(int start, int end, Value value) {
        while (position < start) {
            advance();
        }
        String text = value.text();
        if (open.isEmpty() && value.wholeOf() == ConfigType.CONFIG_TYPE_XML) {
            return DECLARATION.matcher(text).replaceFirst("");
        }
        if (text.chars().anyMatch(c -> (c < ' ' && "\t\r\n".indexOf(c) < 0) || c >= 0xfffe)) {
            // XML cannot represent these characters.
            return null;
        }
        return switch (open) {
            case "" -> escaped(text);
            case "\"", "'" -> escaped(text).replace("\n", "&#10;").replace("\t", "&#9;");
            case CDATA_END -> text.replace(CDATA_END, "]]]]><![CDATA[>");
            case COMMENT_END -> text.contains("--") || text.endsWith("-") ? null : text;
            default -> text;
        };
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&apos;")
                .replace("\r", "&#13;");
    }

    private void advance() {
        if (!open.isEmpty() && content.startsWith(open, position)) {
            position += open.length();
            // After an attribute value, the tag is still open.
            open = open.equals("\"") || open.equals("'") ? ">" : "";
        } else if (open.isEmpty() && content.charAt(position) == '<') {
            open = content.startsWith("<!--", position)
                    ? COMMENT_END
                    : content.startsWith("<![CDATA[", position)
                            ? CDATA_END
                            : content.startsWith("<?", position) ? "?>" : ">";
            position++;
        } else {
            char c = content.charAt(position++);
            if (open.equals(">") && (c == '"' || c == '\'')) {
                open = String.valueOf(c);
            }
        }
    }
}
