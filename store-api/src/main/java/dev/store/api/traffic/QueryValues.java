package dev.store.api.traffic;

import dev.store.api.Internal;
import dev.store.api.v1.TrafficValueMatch;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Makes conditions on query parameters match percent-encoded values. Envoy compares a query as it was sent, so a condition with
 * reserved characters becomes a regular expression that accepts each of them in plain and in encoded form.
 */
@Internal
public final class QueryValues {
    private QueryValues() {}

    /** The condition to apply to the raw query. A condition of unreserved characters, or a regular expression, is unchanged. */
    public static TrafficValueMatch inAnyEncoding(TrafficValueMatch match) {
        String value = match.getExact() + match.getPrefix() + match.getSuffix();
        if (value.chars().allMatch(RequestPaths::isUnreserved)) {
            return match;
        }
        StringBuilder regex = new StringBuilder(match.getSuffix().isEmpty() ? "" : ".*");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (RequestPaths.isUnreserved(c)) {
                regex.append(c == '.' ? "\\." : String.valueOf(c));
            } else if (isEscape(value, i)) {
                regex.append("(?i:").append(value, i, i + 3).append(')');
                i += 2;
            } else {
                regex.append(plainOrEncoded(c));
            }
        }
        return TrafficValueMatch.newBuilder()
                .setName(match.getName())
                .setRegex(regex + (match.getPrefix().isEmpty() ? "" : ".*"))
                .build();
    }

    private static boolean isEscape(String value, int at) {
        return value.charAt(at) == '%'
                && at + 2 < value.length()
                && HexFormat.isHexDigit(value.charAt(at + 1))
                && HexFormat.isHexDigit(value.charAt(at + 2));
    }

    private static String plainOrEncoded(char c) {
        String encoded =
                HexFormat.of().withPrefix("%").formatHex(String.valueOf(c).getBytes(StandardCharsets.UTF_8));
        return String.format("(?:\\x{%x}|(?i:%s)%s)", (int) c, encoded, c == ' ' ? "|\\+" : "");
    }
}
