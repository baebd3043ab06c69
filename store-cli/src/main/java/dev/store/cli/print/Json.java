package dev.store.cli.print;

import com.google.protobuf.ByteString;
import java.util.Base64;

/**
 * Writes one JSON document on one line.
 *
 * <p>Bytes that are valid UTF-8 are written as a string. Other bytes are written in base64, with the suffix
 * {@code _base64} on the field name. Lease, member and cluster ids are strings, because they may exceed 2^53. All other
 * integers are numbers.
 */
public final class Json {
    private static final char[] HEX = "0123456789abcdef".toCharArray();

    private final StringBuilder text = new StringBuilder();
    private boolean first = true;

    /** Opens an object as an array element or as the whole document. */
    public Json object() {
        separate();
        return open('{');
    }

    /** Opens an object as a field. */
    public Json object(String name) {
        return name(name).open('{');
    }

    /** Opens an array as a field. */
    public Json array(String name) {
        return name(name).open('[');
    }

    public Json endObject() {
        return close('}');
    }

    public Json endArray() {
        return close(']');
    }

    public Json field(String name, String value) {
        name(name);
        quote(value);
        return this;
    }

    public Json field(String name, long value) {
        name(name);
        text.append(value);
        return this;
    }

    public Json field(String name, boolean value) {
        name(name);
        text.append(value);
        return this;
    }

    public Json field(String name, double value) {
        name(name);
        text.append(value);
        return this;
    }

    /** Writes an id as an unsigned decimal string. */
    public Json id(String name, long value) {
        return field(name, Long.toUnsignedString(value));
    }

    /** Writes bytes as a string or in base64, as the class comment describes. */
    public Json bytes(String name, ByteString value) {
        if (value.isValidUtf8()) {
            return field(name, value.toStringUtf8());
        }
        return field(name + "_base64", Base64.getEncoder().encodeToString(value.toByteArray()));
    }

    /** Writes bytes as an array element: a string, or {@code {"base64": …}}. */
    public Json element(ByteString value) {
        if (value.isValidUtf8()) {
            return element(value.toStringUtf8());
        }
        return object().field("base64", Base64.getEncoder().encodeToString(value.toByteArray()))
                .endObject();
    }

    /** Writes a string as an array element. */
    public Json element(String value) {
        separate();
        quote(value);
        first = false;
        return this;
    }

    /** Returns and clears the buffered text, so that a long document can be printed in parts. */
    public String take() {
        String result = text.toString();
        text.setLength(0);
        return result;
    }

    /** Returns the number of buffered characters. */
    public int length() {
        return text.length();
    }

    private Json name(String name) {
        separate();
        quote(name);
        text.append(':');
        first = false;
        return this;
    }

    private void separate() {
        if (!first) {
            text.append(',');
        }
    }

    private Json open(char bracket) {
        text.append(bracket);
        first = true;
        return this;
    }

    private Json close(char bracket) {
        text.append(bracket);
        first = false;
        return this;
    }

    private void quote(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (c < ' ' || c == 0x7f) {
                        text.append("\\u00").append(HEX[c >> 4]).append(HEX[c & 15]);
                    } else {
                        text.append(c);
                    }
                }
            }
        }
        text.append('"');
    }
}
