package dev.store.api.text;

import dev.store.api.Internal;

/** What a token looks like: text that fits into a header. */
@Internal
public final class TokenText {
    /** Room for a JWT with many claims; members accept 64 KiB of headers in all. */
    public static final int MOST_CHARACTERS = 48 * 1024;

    private TokenText() {}

    /**
     * The token itself.
     *
     * @param from where it comes from; the token is not shown
     */
    public static String checked(String token, String from) {
        boolean valid = !token.isEmpty() && token.length() <= MOST_CHARACTERS;
        for (int i = 0; valid && i < token.length(); i++) {
            valid = token.charAt(i) > ' ' && token.charAt(i) < 0x7f;
        }
        if (!valid) {
            throw new IllegalArgumentException(from + ": no token (expected: 1 to " + MOST_CHARACTERS
                    + " ASCII characters without spaces; there are " + token.length() + ")");
        }
        return token;
    }
}
