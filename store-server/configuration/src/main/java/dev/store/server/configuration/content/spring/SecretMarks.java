package dev.store.server.configuration.content.spring;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Hides the values of secrets from Spring's placeholder syntax. The Spring adapter reads entries with Store's placeholders
 * resolved, and then replaces Spring's, which would change a password that looks like one. For the adapter's reads, the opening
 * brace in such a value is therefore a noncharacter, which Unicode reserves for internal use, until the response is complete.
 */
public final class SecretMarks {
    /** The interface name of the Spring adapter's calls. */
    public static final String VIA = "spring";

    private static final String MARK = "$\uFDD0";
    private static final byte[] MARK_BYTES = MARK.getBytes(StandardCharsets.UTF_8);

    private SecretMarks() {}

    public static String mark(String value) {
        return value.replace("${", MARK);
    }

    /** Reverses {@link #mark} in UTF-8 text, in place. Returns the new length. */
    public static int unmark(byte[] text) {
        int length = 0;
        int at = 0;
        while (at < text.length) {
            int end = Math.min(text.length, at + MARK_BYTES.length);
            if (text[at] == '$' && Arrays.equals(text, at, end, MARK_BYTES, 0, MARK_BYTES.length)) {
                text[length++] = '$';
                text[length++] = '{';
                at = end;
            } else {
                text[length++] = text[at++];
            }
        }
        return length;
    }
}
