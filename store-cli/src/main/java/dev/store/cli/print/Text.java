package dev.store.cli.print;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Formats bytes, sizes, times and counts for human-readable output. */
public final class Text {
    private static final char[] HEX = "0123456789abcdef".toCharArray();
    private static final long KIB = 1024;

    private Text() {}

    /** Formats bytes as one line, escaping control characters and invalid UTF-8. */
    public static String line(ByteString bytes) {
        StringBuilder text = new StringBuilder();
        if (bytes.isValidUtf8()) {
            String string = bytes.toStringUtf8();
            for (int i = 0; i < string.length(); i++) {
                escape(text, string.charAt(i));
            }
        } else {
            for (int i = 0; i < bytes.size(); i++) {
                int b = bytes.byteAt(i) & 0xff;
                if (b >= 0x7f) {
                    hex(text, b);
                } else {
                    escape(text, (char) b);
                }
            }
        }
        return text.toString();
    }

    private static void escape(StringBuilder text, char c) {
        switch (c) {
            case '\n' -> text.append("\\n");
            case '\r' -> text.append("\\r");
            case '\t' -> text.append("\\t");
            case '\\' -> text.append("\\\\");
            default -> {
                // Terminals interpret the C1 controls (0x80 to 0x9f) like escape sequences. They take two bytes, and \x
                // means one.
                if (c < ' ' || c == 0x7f) {
                    hex(text, c);
                } else if (Character.isISOControl(c) || DisplayWidth.isInvisibleControl(c)) {
                    text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                } else {
                    text.append(c);
                }
            }
        }
    }

    private static void hex(StringBuilder text, int b) {
        text.append("\\x").append(HEX[b >> 4 & 15]).append(HEX[b & 15]);
    }

    /** Escapes all control characters except newlines and tabs, so that the text is safe to print on a terminal. */
    public static String escapeControls(String lines) {
        StringBuilder safe = new StringBuilder(lines.length());
        for (int i = 0; i < lines.length(); i++) {
            char c = lines.charAt(i);
            boolean isControl = Character.isISOControl(c) && c != '\n' && c != '\t';
            safe.append(isControl ? "\\x" + Integer.toHexString(c) : String.valueOf(c));
        }
        return safe.toString();
    }

    /** Formats a timestamp to the second. */
    public static String time(long atMillis) {
        return Instant.ofEpochMilli(atMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Formats a size with about three digits, such as {@code 17 B} or {@code 1.5 MiB}. */
    public static String bytes(long bytes) {
        if (bytes < KIB) {
            return bytes + " B";
        }
        String units = "KMGTPE";
        long unit = KIB;
        int i = 0;
        while (bytes / unit >= KIB && i < units.length() - 1) {
            unit *= KIB;
            i++;
        }
        long tenths = Math.round(10.0 * bytes / unit);
        String number = tenths >= 100 || tenths % 10 == 0 ? "" + tenths / 10 : tenths / 10 + "." + tenths % 10;
        return number + " " + units.charAt(i) + "iB";
    }

    /** Formats a duration, such as {@code 850 ms}, {@code 12 s}, {@code 3 min 20 s} or {@code 2 h 5 min}. */
    public static String duration(long millis) {
        long seconds = millis / 1000;
        if (millis < 1000) {
            return millis + " ms";
        }
        if (seconds < 60) {
            return seconds + " s";
        }
        if (seconds < 3600) {
            return seconds / 60 + " min" + (seconds % 60 == 0 ? "" : " " + seconds % 60 + " s");
        }
        if (seconds < 86_400) {
            return seconds / 3600 + " h" + (seconds / 60 % 60 == 0 ? "" : " " + seconds / 60 % 60 + " min");
        }
        return seconds / 86_400 + " d" + (seconds / 3600 % 24 == 0 ? "" : " " + seconds / 3600 % 24 + " h");
    }

    /** Formats a count with the singular or plural noun. */
    public static String count(long number, String one, String many) {
        return number + " " + (number == 1 ? one : many);
    }
}
