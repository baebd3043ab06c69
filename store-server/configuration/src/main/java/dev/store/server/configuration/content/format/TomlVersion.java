package dev.store.server.configuration.content.format;

import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects the syntax that TOML 1.1 added. Jackson accepts it and has no setting for the version, but applications and
 * members of an earlier release may read only TOML 1.0.
 */
final class TomlVersion {
    /** The rest of a time, from its first colon. */
    private static final Pattern TIME = Pattern.compile(":\\d\\d:\\d\\d(?:\\.\\d++)?(?:[+-]\\d\\d:\\d\\d)?");

    private static final Pattern TABLE_END = Pattern.compile("[ \\t]*+}");

    private TomlVersion() {}

    /** Checks text that is well-formed TOML 1.1. */
    static void requireVersion10(String text) throws ContentParser.Malformed {
        ArrayDeque<Character> open = new ArrayDeque<>();
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            boolean inTable = !open.isEmpty() && open.getFirst() == '{';
            switch (next) {
                case '{', '[' -> open.push(next);
                case '}', ']' -> open.pop();
                case '"', '\'' -> at = endOfString(text, at) - 1;
                case '\r', '\n' -> rejectIf(inTable, "Newline not permitted here", text, at);
                case '#' -> {
                    rejectIf(inTable, "Comment not permitted here", text, at);
                    int end = text.indexOf('\n', at);
                    at = end < 0 ? text.length() : end;
                }
                case ',' -> {
                    Matcher end = TABLE_END.matcher(text).region(at + 1, text.length());
                    if (end.lookingAt()) {
                        throw malformed("Trailing comma not permitted for inline tables", text, end.end() - 1);
                    }
                }
                case ':' -> {
                    Matcher time = TIME.matcher(text).region(at, text.length());
                    rejectIf(!time.lookingAt(), "a time needs seconds", text, at - 2);
                    at = time.end() - 1;
                }
                default -> {
                    // Both versions agree on all other characters.
                }
            }
        }
    }

    /** Checks the escape sequences of a string, and returns the position after it. */
    private static int endOfString(String text, int start) throws ContentParser.Malformed {
        String quote = text.substring(start, start + 1);
        String delimiter = text.startsWith(quote.repeat(3), start) ? quote.repeat(3) : quote;
        int at = start + delimiter.length();
        // A multi-line string may end with quotes of its own.
        while (at < text.length()
                && (!text.startsWith(delimiter, at) || (delimiter.length() > 1 && text.startsWith(quote, at + 3)))) {
            if (quote.equals("\"") && text.charAt(at) == '\\') {
                rejectIf("ex".indexOf(text.charAt(at + 1)) >= 0, "Unknown escape sequence", text, at);
                at++;
            }
            at++;
        }
        return at + delimiter.length();
    }

    private static void rejectIf(boolean condition, String reason, String text, int at) throws ContentParser.Malformed {
        if (condition) {
            throw malformed(reason, text, at);
        }
    }

    private static ContentParser.Malformed malformed(String reason, String text, int at) {
        return new ContentParser.Malformed(reason, ContentParser.line(text, at), ContentParser.column(text, at));
    }
}
