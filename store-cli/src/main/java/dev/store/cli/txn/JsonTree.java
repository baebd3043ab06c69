package dev.store.cli.txn;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;

/** Parses JSON and rejects duplicate keys, because it would be unclear which value applies. */
final class JsonTree {
    private static final int MAX_DEPTH = 100;

    private JsonTree() {}

    /** Parses a document. An error gives the location. */
    static JsonElement parse(String text) {
        // Lenient for compatibility: earlier versions accepted comments and similar extensions.
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(com.google.gson.Strictness.LENIENT);
        try {
            JsonElement tree = value(reader, 0);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new MalformedJsonException("more than one value" + place(reader));
            }
            return tree;
        } catch (MalformedJsonException | JsonParseException e) {
            throw new IllegalArgumentException("transaction: invalid JSON: " + e.getMessage(), e);
        } catch (EOFException e) {
            throw new IllegalArgumentException("transaction: invalid JSON: unexpected end of input", e);
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error while reading a string", e);
        }
    }

    private static JsonElement value(JsonReader reader, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new MalformedJsonException("nested more than " + MAX_DEPTH + " deep");
        }
        return switch (reader.peek()) {
            case BEGIN_OBJECT -> {
                JsonObject object = new JsonObject();
                reader.beginObject();
                while (reader.hasNext()) {
                    String name = reader.nextName();
                    if (object.has(name)) {
                        throw new MalformedJsonException("\"" + name + "\" appears twice" + place(reader));
                    }
                    object.add(name, value(reader, depth + 1));
                }
                reader.endObject();
                yield object;
            }
            case BEGIN_ARRAY -> {
                JsonArray array = new JsonArray();
                reader.beginArray();
                while (reader.hasNext()) {
                    array.add(value(reader, depth + 1));
                }
                reader.endArray();
                yield array;
            }
            default -> JsonParser.parseReader(reader);
        };
    }

    private static String place(JsonReader reader) {
        return " at " + reader.getPath();
    }
}
