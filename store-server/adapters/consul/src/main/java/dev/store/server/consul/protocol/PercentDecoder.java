package dev.store.server.consul.protocol;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes percent-encoded paths and query strings. */
public final class PercentDecoder {
    private PercentDecoder() {}

    /** Decodes a part of a path. The bytes must be UTF-8, because responses carry names in JSON strings. */
    public static ByteString path(String part) {
        // The HTTP decoder turns each byte that the client did not escape into one character.
        boolean asSent = part.chars().allMatch(character -> character <= 0xff);
        ByteString bytes = bytes(part, asSent ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8, false);
        if (!bytes.isValidUtf8()) {
            throw ConsulException.badRequest("Invalid name " + ConsulJson.quoteForError(part) + " (expected: UTF-8)");
        }
        return bytes;
    }

    /** Decodes a part of a query string, where a plus sign is a space. */
    static String text(String part) {
        return bytes(part, StandardCharsets.UTF_8, true).toStringUtf8();
    }

    private static ByteString bytes(String part, Charset charset, boolean plus) {
        byte[] from = part.getBytes(charset);
        ByteArrayOutputStream to = new ByteArrayOutputStream(from.length);
        for (int i = 0; i < from.length; i++) {
            if (from[i] == '%') {
                int high = i + 2 < from.length ? Character.digit(from[i + 1], 16) : -1;
                int low = i + 2 < from.length ? Character.digit(from[i + 2], 16) : -1;
                if (high < 0 || low < 0) {
                    throw ConsulException.badRequest("invalid URL escape in " + ConsulJson.quoteForError(part));
                }
                to.write(high << 4 | low);
                i += 2;
            } else {
                to.write(plus && from[i] == '+' ? ' ' : from[i]);
            }
        }
        return ByteString.copyFrom(to.toByteArray());
    }
}
