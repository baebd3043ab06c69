package dev.store.cli.txn;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Splits a line of a transaction into tokens: words, quoted strings and punctuation. */
final class Tokenizer {
    private static final String PUNCTUATION = "()=!<>,";

    private Tokenizer() {}

    /**
     * One token.
     *
     * @param text the token's content, with escapes decoded
     * @param quoted whether the token was quoted, in which case it is never punctuation, a keyword or an option
     */
    record Token(ByteString text, boolean quoted) {
        boolean is(String plain) {
            return !quoted && text.equals(ByteString.copyFromUtf8(plain));
        }

        String string() {
            return text.toStringUtf8();
        }
    }

    /**
     * Splits a line.
     *
     * @param splitPunctuation whether the characters {@code ()=!<>,} are separate tokens, as in a comparison
     */
    static List<Token> tokenize(String line, boolean splitPunctuation) {
        List<Token> tokens = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            char c = line.charAt(at);
            if (c == ' ' || c == '\t') {
                at++;
            } else if (c == '"' || c == '\'') {
                at = quoted(line, at, tokens);
            } else if (splitPunctuation && PUNCTUATION.indexOf(c) >= 0) {
                boolean two = at + 1 < line.length() && line.charAt(at + 1) == '=' && "=!<>".indexOf(c) >= 0;
                tokens.add(plain(line.substring(at, at + (two ? 2 : 1))));
                at += two ? 2 : 1;
            } else {
                int end = at;
                while (end < line.length() && !isDelimiter(line.charAt(end), splitPunctuation)) {
                    end++;
                }
                tokens.add(plain(line.substring(at, end)));
                at = end;
            }
        }
        return tokens;
    }

    private static boolean isDelimiter(char c, boolean splitPunctuation) {
        return c == ' ' || c == '\t' || c == '"' || c == '\'' || (splitPunctuation && PUNCTUATION.indexOf(c) >= 0);
    }

    private static Token plain(String text) {
        return new Token(ByteString.copyFromUtf8(text), false);
    }

    private static int quoted(String line, int start, List<Token> tokens) {
        char quote = line.charAt(start);
        ByteString.Output bytes = ByteString.newOutput();
        int at = start + 1;
        while (at < line.length() && line.charAt(at) != quote) {
            char c = line.charAt(at);
            if (c == '\\' && quote == '"') {
                at = escaped(line, at, bytes);
            } else {
                int end = line.offsetByCodePoints(at, 1);
                write(bytes, line.substring(at, end));
                at = end;
            }
        }
        if (at >= line.length()) {
            throw new IllegalArgumentException("the quote at column " + (start + 1) + " is not closed");
        }
        tokens.add(new Token(bytes.toByteString(), true));
        return at + 1;
    }

    private static int escaped(String line, int at, ByteString.Output bytes) {
        char kind = at + 1 < line.length() ? line.charAt(at + 1) : ' ';
        switch (kind) {
            case 'n' -> bytes.write('\n');
            case 'r' -> bytes.write('\r');
            case 't' -> bytes.write('\t');
            case '"', '\\' -> bytes.write(kind);
            case 'x' -> {
                int high = at + 3 < line.length() ? Character.digit(line.charAt(at + 2), 16) : -1;
                int low = at + 3 < line.length() ? Character.digit(line.charAt(at + 3), 16) : -1;
                if (high < 0 || low < 0) {
                    throw badEscape(at);
                }
                bytes.write(high << 4 | low);
                return at + 4;
            }
            default -> throw badEscape(at);
        }
        return at + 2;
    }

    private static IllegalArgumentException badEscape(int at) {
        return new IllegalArgumentException(
                "the escape at column " + (at + 1) + " is unknown (expected: \\n, \\r, \\t, \\\", \\\\ or \\xNN)");
    }

    private static void write(ByteString.Output bytes, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        bytes.write(utf8, 0, utf8.length);
    }
}
