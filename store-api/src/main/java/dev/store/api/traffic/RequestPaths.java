package dev.store.api.traffic;

import dev.store.api.Internal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Normalizes request paths as Envoy does before it matches routes (RFC 3986, section 6.2.2, and merged slashes). Without
 * normalization, {@code //admin} and {@code /x/../admin} would bypass a route for {@code /admin}.
 */
@Internal
public final class RequestPaths {
    private static final String UNRESERVED_MARKS = "-._~";
    private static final String ALWAYS_ESCAPED = " \"#<>?^`{|}";
    private static final java.util.regex.Pattern ESCAPE = java.util.regex.Pattern.compile("%[0-9A-Fa-f]{2}");

    private RequestPaths() {}

    /** The normal form of a path without a query. Text that does not start with a slash is returned unchanged. */
    public static String normalize(String path) {
        return normalize(path, false);
    }

    /** The normal form of a path for a proxy that may be told not to merge slashes. */
    public static String normalize(String path, boolean keepDoubleSlashes) {
        if (!path.startsWith("/") || isPlain(path)) {
            return path;
        }
        List<String> kept = new ArrayList<>();
        String[] segments = canonicalEscapes(path.substring(1)).split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            boolean parent = segments[i].equals("..");
            if (parent && !kept.isEmpty()) {
                kept.remove(kept.size() - 1);
            }
            if (!parent && !segments[i].equals(".")) {
                kept.add(segments[i]);
            } else if (i == segments.length - 1) {
                kept.add("");
            }
        }
        String resolved = "/" + String.join("/", kept);
        String merged = keepDoubleSlashes ? resolved : resolved.replaceAll("/{2,}", "/");
        // Of a path that has only slashes, Envoy keeps the first and the last.
        return merged.length() == 1 && resolved.length() > 1 ? "//" : merged;
    }

    /**
     * The normalized request paths that the {@code path} or {@code pathPrefix} of a policy stands for. There are two if it needs
     * escapes, because clients write hexadecimal digits in either case and Envoy preserves the case.
     *
     * @param prefix whether the last segment is incomplete, so that {@code /.} is not a dot segment
     */
    public static List<String> spellings(String path, boolean prefix) {
        String normal = normalize(prefix ? path + "x" : path);
        String written = prefix ? normal.substring(0, normal.length() - 1) : normal;
        if (written.indexOf('%') < 0) {
            return List.of(written);
        }
        return Stream.of(
                        written,
                        ESCAPE.matcher(written)
                                .replaceAll(escape -> escape.group().toUpperCase(Locale.ROOT)),
                        ESCAPE.matcher(written)
                                .replaceAll(escape -> escape.group().toLowerCase(Locale.ROOT)))
                .distinct()
                .toList();
    }

    /** The fast check for the usual path, which is already normal. */
    private static boolean isPlain(String path) {
        for (int i = 1; i < path.length(); i++) {
            char c = path.charAt(i);
            boolean startsSegment = path.charAt(i - 1) == '/';
            if ((c == '/' || c == '.') ? startsSegment : !isUnreserved(c)) {
                return false;
            }
        }
        return true;
    }

    private static String canonicalEscapes(String path) {
        StringBuilder text = new StringBuilder();
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            char c = (char) (bytes[i] & 0xff);
            int decoded = c == '%' && i + 2 < bytes.length ? hex(bytes[i + 1], bytes[i + 2]) : -1;
            if (isUnreserved(decoded)) {
                text.append((char) decoded);
                i += 2;
            } else if (c < ' ' || c > '~' || ALWAYS_ESCAPED.indexOf(c) >= 0) {
                text.append(String.format("%%%02X", (int) c));
            } else {
                text.append(c == '\\' ? '/' : c);
            }
        }
        return text.toString();
    }

    private static int hex(int high, int low) {
        return HexFormat.isHexDigit(high) && HexFormat.isHexDigit(low)
                ? HexFormat.fromHexDigit(high) * 16 + HexFormat.fromHexDigit(low)
                : -1;
    }

    /** Whether a character never needs an escape (RFC 3986, section 2.3). */
    static boolean isUnreserved(int c) {
        return c > 0 && c < 0x80 && (Character.isLetterOrDigit(c) || UNRESERVED_MARKS.indexOf(c) >= 0);
    }
}
