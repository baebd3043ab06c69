package dev.store.api.configuration;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A small JSON parser that returns plain Java values, so that the client needs no JSON library. */
final class JsonParser {
    private static final int MAX_DEPTH = 500;

    private final String text;
    private final boolean written;
    private int at;

    private JsonParser(String text, boolean written) {
        this.text = text;
        this.written = written;
    }

    /** Maps, lists, strings, longs, big integers, doubles, booleans and null. */
    static @Nullable Object parse(String text) {
        return parse(text, false);
    }

    /** Like {@link #parse}, but returns decimals as strings instead of doubles. */
    static @Nullable Object parseWritten(String text) {
        return parse(text, true);
    }

    private static @Nullable Object parse(String text, boolean written) {
        JsonParser reader = new JsonParser(text, written);
        Object value = reader.value(0);
        reader.blanks();
        if (reader.at < text.length()) {
            throw reader.bad("the end");
        }
        return value;
    }

    private @Nullable Object value(int depth) {
        if (depth > MAX_DEPTH) {
            throw bad("at most " + MAX_DEPTH + " levels");
        }
        blanks();
        char c = peek();
        return switch (c) {
            case '{' -> object(depth);
            case '[' -> array(depth);
            case '"' -> string();
            case 't' -> word("true", true);
            case 'f' -> word("false", false);
            case 'n' -> word("null", null);
            default -> number();
        };
    }

    private Map<String, @Nullable Object> object(int depth) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        at++;
        blanks();
        if (peek() == '}') {
            at++;
            return Collections.unmodifiableMap(map);
        }
        while (true) {
            blanks();
            if (peek() != '"') {
                throw bad("a name");
            }
            String name = string();
            blanks();
            expect(':');
            map.put(name, value(depth + 1));
            blanks();
            if (peek() == '}') {
                at++;
                return Collections.unmodifiableMap(map);
            }
            expect(',');
        }
    }

    private List<@Nullable Object> array(int depth) {
        List<@Nullable Object> list = new ArrayList<>();
        at++;
        blanks();
        if (peek() == ']') {
            at++;
            return Collections.unmodifiableList(list);
        }
        while (true) {
            list.add(value(depth + 1));
            blanks();
            if (peek() == ']') {
                at++;
                return Collections.unmodifiableList(list);
            }
            expect(',');
        }
    }

    private String string() {
        StringBuilder result = new StringBuilder();
        at++;
        while (true) {
            char c = peek();
            at++;
            if (c == '"') {
                return result.toString();
            }
            result.append(c == '\\' ? escaped() : c);
        }
    }

    private char escaped() {
        char c = peek();
        at++;
        return switch (c) {
            case '"', '\\', '/' -> c;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> {
                if (at + 4 > text.length()) {
                    throw bad("four hexadecimal digits");
                }
                try {
                    int code = Integer.parseInt(text, at, at + 4, 16);
                    at += 4;
                    yield (char) code;
                } catch (NumberFormatException e) {
                    throw bad("four hexadecimal digits");
                }
            }
            default -> throw bad("an escape");
        };
    }

    private Object number() {
        int start = at;
        while (at < text.length() && "+-.eE0123456789".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        String digits = text.substring(start, at);
        try {
            if (digits.matches("-?\\d{1,18}")) {
                return Long.valueOf(digits);
            }
            if (digits.matches("-?\\d+")) {
                return new BigInteger(digits);
            }
            Double value = Double.valueOf(digits);
            return written ? digits : value;
        } catch (NumberFormatException e) {
            at = start;
            throw bad("a value");
        }
    }

    private @Nullable Object word(String word, @Nullable Object value) {
        if (!text.startsWith(word, at)) {
            throw bad("a value");
        }
        at += word.length();
        return value;
    }

    private void expect(char c) {
        if (peek() != c) {
            throw bad("'" + c + "'");
        }
        at++;
    }

    private char peek() {
        if (at >= text.length()) {
            throw bad("more");
        }
        return text.charAt(at);
    }

    private void blanks() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private IllegalArgumentException bad(String expected) {
        return new IllegalArgumentException("json: character " + at + " (expected: " + expected + ")");
    }
}
