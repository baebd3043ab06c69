package dev.store.server.configuration.content.spring;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Reads a properties file as Spring Boot does. Unlike {@link java.util.Properties}, it keeps the order of the keys, starts a new
 * document at a line {@code #---} or {@code !---}, and expands {@code name[]=a,b} to a list.
 */
public final class SpringProperties {
    private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \t\f]*");
    private static final int END = -1;

    private final FlatProperties flat;
    private final String text;
    private int next;
    private int line = 1;
    private int lineStart;

    /** The current character, after escapes and line continuations; {@link #END} at the end of a logical line. */
    private int current;

    private boolean escaped;

    private SpringProperties(String text, BiConsumer<String, Property> listener) {
        this.flat = new FlatProperties(listener);
        this.text = text;
    }

    /**
     * Returns the properties of each document that is not empty.
     *
     * @throws UnreadableFileException for a malformed Unicode escape
     */
    public static List<Map<String, Property>> read(String text, BiConsumer<String, Property> listener) {
        return new SpringProperties(text.replace("\r\n", "\n").replace('\r', '\n'), listener).documents();
    }

    private List<Map<String, Property>> documents() {
        boolean separated = false;
        char previousComment = 0;
        while (next < text.length()) {
            skipIndentation();
            char first = next < text.length() ? text.charAt(next) : '\n';
            if (first == '#' || first == '!') {
                // A separator next to a comment line is part of that comment.
                boolean indented = next > lineStart;
                separated = SEPARATOR.matcher(restOfLine()).matches() && !indented && previousComment != first;
                previousComment = separated ? previousComment : first;
            } else {
                previousComment = 0;
                separated &= !property(separated);
            }
        }
        return flat.documents();
    }

    /** Reads a logical line, and returns whether it had a property. */
    private boolean property(boolean startsDocument) {
        advance();
        String name = name();
        boolean list = name.endsWith("[]");
        if (!name.isEmpty() && (startsDocument || flat.documents().isEmpty())) {
            flat.startDocument();
        }
        int index = 0;
        do {
            Property value = value(list);
            if (list) {
                flat.put(flat.child(name.substring(0, name.length() - 2), "[" + index++ + "]"), value);
            } else if (!name.isEmpty()) {
                flat.put(name, value);
            }
            flat.step(0);
            if (current != END) {
                advance();
            }
        } while (current != END);
        return !name.isEmpty();
    }

    private String name() {
        StringBuilder name = new StringBuilder();
        boolean afterBlank = false;
        while (current != END) {
            if (is("=:")) {
                advance();
                break;
            }
            if (afterBlank && !isBlank()) {
                break;
            }
            afterBlank = isBlank();
            name.append((char) current);
            advance();
        }
        return name.toString().trim();
    }

    private Property value(boolean listItem) {
        while (isBlank()) {
            advance();
        }
        String origin = line + ":" + (next - lineStart);
        StringBuilder value = new StringBuilder();
        while (current != END && !(listItem && is(","))) {
            value.append((char) current);
            advance();
        }
        return new Property(value.toString(), origin);
    }

    private boolean isBlank() {
        return is(" \t\f");
    }

    private boolean is(String characters) {
        return !escaped && current != END && characters.indexOf(current) >= 0;
    }

    private void advance() {
        while (text.startsWith("\\\n", next)) {
            next += 2;
            startLine();
            skipIndentation();
        }
        current = take();
        escaped = current == '\\';
        if (escaped) {
            int start = next;
            current = unescape(take());
            // An escape counts as one column.
            lineStart += next - start;
        } else if (current == '\n') {
            current = END;
            startLine();
        }
    }

    private int unescape(int character) {
        return switch (character) {
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 'f' -> '\f';
            case 'u' -> unicode();
            default -> character;
        };
    }

    private int unicode() {
        int code = 0;
        for (int i = 0; i < 4; i++) {
            int digit = take();
            if (digit == END || !HexFormat.isHexDigit(digit)) {
                throw new UnreadableFileException("line " + line + " has a \\u without four hexadecimal digits");
            }
            code = code * 16 + HexFormat.fromHexDigit(digit);
        }
        return code;
    }

    private int take() {
        return next++ < text.length() ? text.charAt(next - 1) : END;
    }

    private void skipIndentation() {
        while (next < text.length() && " \t\f".indexOf(text.charAt(next)) >= 0) {
            next++;
        }
    }

    private String restOfLine() {
        int feed = text.indexOf('\n', next);
        String rest = text.substring(next, feed < 0 ? text.length() : feed);
        next += rest.length() + 1;
        startLine();
        return rest;
    }

    private void startLine() {
        line++;
        lineStart = next;
    }
}
