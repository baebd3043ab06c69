package dev.store.api.text;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import java.util.HexFormat;

/** Users' bytes as messages show them: in quotes, on one line, cut where they are long. */
@Internal
public final class PrintableText {
    private static final int LONGEST = 100;

    private PrintableText() {}

    /** The bytes as text, or in hex if they are none. */
    public static String of(ByteString bytes) {
        return "\"" + abbreviated(bytes.isValidUtf8() ? bytes.toStringUtf8() : hex(bytes)) + "\"";
    }

    /** The same of text. */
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
            // They go into logs and terminals: nothing that moves a cursor or forges a line.
            safe.append(Character.isISOControl(c) ? '?' : c);
        }
        return text.length() > LONGEST ? safe + "…" : safe.toString();
    }
}
