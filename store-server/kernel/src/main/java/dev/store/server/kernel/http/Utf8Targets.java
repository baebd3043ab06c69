package dev.store.server.kernel.http;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.util.HexFormat;

/**
 * Checks that the path and query of a request are UTF-8. Armeria decodes other bytes to U+FFFD, which would make different names
 * equal.
 */
public final class Utf8Targets {
    /** The error message for a target that is not valid. */
    public static final String ERROR = "path or query: not valid UTF-8 (expected: percent-encoded UTF-8)";

    private Utf8Targets() {}

    /** Whether the request target is UTF-8 once its percent escapes are decoded. */
    public static boolean isValid(ServiceRequestContext request) {
        // Each character of the raw target is one byte of the request line.
        String target = request.rawPath();
        byte[] bytes = new byte[target.length()];
        int length = 0;
        for (int i = 0; i < target.length(); i++) {
            char next = target.charAt(i);
            if (next == '%' && isHex(target, i + 1) && isHex(target, i + 2)) {
                next = (char) HexFormat.fromHexDigits(target, i + 1, i + 3);
                i += 2;
            }
            bytes[length++] = (byte) next;
        }
        return ByteString.copyFrom(bytes, 0, length).isValidUtf8();
    }

    private static boolean isHex(String text, int index) {
        return index < text.length() && HexFormat.isHexDigit(text.charAt(index));
    }
}
