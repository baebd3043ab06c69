package dev.store.cli.print;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Base64;

/**
 * Writes one JSON document on one line.
 *
 * <p>Bytes that are valid UTF-8 are written as a string. Other bytes are written in base64, with the suffix
 * {@code _base64} on the field name. Lease, member and cluster ids are strings, because they may exceed 2^53. All other
 * integers are numbers.
 */
public final class Json {
    private final StringWriter text = new StringWriter();
    private final JsonWriter writer = new JsonWriter(text);

    private interface Step {
        JsonWriter write() throws IOException;
    }

    /** Opens an object as an array element or as the whole document. */
    public Json object() {
        return write(writer::beginObject);
    }

    /** Opens an object as a field. */
    public Json object(String name) {
        return write(() -> writer.name(name).beginObject());
    }

    /** Opens an array as a field. */
    public Json array(String name) {
        return write(() -> writer.name(name).beginArray());
    }

    public Json endObject() {
        return write(writer::endObject);
    }

    public Json endArray() {
        return write(writer::endArray);
    }

    public Json field(String name, String value) {
        return write(() -> writer.name(name).value(value));
    }

    public Json field(String name, long value) {
        return write(() -> writer.name(name).value(value));
    }

    public Json field(String name, boolean value) {
        return write(() -> writer.name(name).value(value));
    }

    public Json field(String name, double value) {
        return write(() -> writer.name(name).value(value));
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
        return write(() -> writer.value(value));
    }

    /** Returns and clears the buffered text, so that a long document can be printed in parts. */
    public String take() {
        String result = text.toString();
        text.getBuffer().setLength(0);
        return result;
    }

    /** Returns the number of buffered characters. */
    public int length() {
        return text.getBuffer().length();
    }

    private Json write(Step step) {
        try {
            var _ = step.write();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
