package dev.store.api.format;

import dev.store.api.Internal;
import java.util.Arrays;

/**
 * Turns JSON with comments and trailing commas, as .NET and VS Code accept it, into strict JSON. The server and the clients use
 * different JSON parsers, whose own lenient modes disagree.
 */
@Internal
public final class JsonComments {
    private JsonComments() {}

    /**
     * Replaces the comments and trailing commas with spaces, so that every token keeps its offset, line and column. Anything that is
     * malformed stays for the parser to report, including a comment without an end.
     */
    public static String blank(String json) {
        char[] strict = json.toCharArray();
        // The last character outside comments and white space, and its offset if it is a comma that follows a value.
        char last = ',';
        int comma = -1;
        int at = 0;
        while (at < strict.length) {
            char c = strict[at];
            if (json.startsWith("//", at)) {
                int end = lineEnd(json, at);
                Arrays.fill(strict, at, end, ' ');
                at = end;
            } else if (json.startsWith("/*", at)) {
                int end = json.indexOf("*/", at + 2);
                if (end < 0) {
                    break;
                }
                for (; at < end + 2; at++) {
                    strict[at] = isLineBreak(strict[at]) ? strict[at] : ' ';
                }
            } else if (c <= ' ') {
                at++;
            } else {
                if (comma >= 0 && (c == '}' || c == ']')) {
                    strict[comma] = ' ';
                }
                comma = c == ',' && "[{,:".indexOf(last) < 0 ? at : -1;
                last = c;
                at = c == '"' ? stringEnd(json, at) : at + 1;
            }
        }
        return new String(strict);
    }

    private static int lineEnd(String json, int start) {
        int at = start;
        while (at < json.length() && !isLineBreak(json.charAt(at))) {
            at++;
        }
        return at;
    }

    private static int stringEnd(String json, int start) {
        int at = start + 1;
        while (at < json.length() && json.charAt(at) != '"') {
            at += json.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private static boolean isLineBreak(char c) {
        return c == '\n' || c == '\r';
    }
}
