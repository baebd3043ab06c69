package dev.store.api.text;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import java.util.HexFormat;

/**
 * Formats user data for error messages: quoted, on one line, and truncated if it is long. The output appears in
 * replicated error results, so it must not change between versions.
 */
@Internal
public final class PrintableText {
    private static final int LONGEST = 100;

    private PrintableText() {}

    /** Formats bytes as text, or in hex if they are not valid UTF-8. */
    public static String of(ByteString bytes) {
        return "\"" + abbreviated(bytes.isValidUtf8() ? bytes.toStringUtf8() : hex(bytes)) + "\"";
    }

    /** Formats a string. */
    public static String of(String text) {
        return "\"" + abbreviated(text) + "\"";
    }

    private static String hex(ByteString bytes) {
        return "0x" + HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static String abbreviated(String text) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < text.length() && i < LONGEST; i++) {
            char c = text.charAt(i);
            // The result goes to logs and terminals, so remove control characters that could move the cursor or forge a
            // line.
            safe.append(Character.isISOControl(c) ? '?' : c);
        }
        return text.length() > LONGEST ? safe + "…" : safe.toString();
    }
}
