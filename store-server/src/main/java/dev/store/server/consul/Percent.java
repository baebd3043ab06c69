package dev.store.server.consul;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Percent signs with two digits, as parts of addresses have them for bytes. */
final class Percent {
    private Percent() {}

    /** The bytes that a part of a path stands for. They must be UTF-8, because responses carry names in JSON strings. */
    static ByteString path(String part) {
        ByteString bytes = bytes(part, false);
        if (!bytes.isValidUtf8()) {
            throw ConsulException.badRequest("Invalid name " + Json.shown(part) + " (expected: UTF-8)");
        }
        return bytes;
    }

    /** The text that a part of a query stands for, in which a plus is a blank. */
    static String text(String part) {
        return bytes(part, true).toStringUtf8();
    }

    private static ByteString bytes(String part, boolean plus) {
        byte[] from = part.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream to = new ByteArrayOutputStream(from.length);
        for (int i = 0; i < from.length; i++) {
            if (from[i] == '%') {
                int high = i + 2 < from.length ? Character.digit(from[i + 1], 16) : -1;
                int low = i + 2 < from.length ? Character.digit(from[i + 2], 16) : -1;
                if (high < 0 || low < 0) {
                    throw ConsulException.badRequest("invalid URL escape in " + Json.shown(part));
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
