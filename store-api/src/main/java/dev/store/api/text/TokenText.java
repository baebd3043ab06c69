package dev.store.api.text;

import dev.store.api.Internal;

/** Validates that a token can be sent in an HTTP header. */
@Internal
public final class TokenText {
    /** Room for a JWT with many claims; members accept 64 KiB of headers in all. */
    public static final int MOST_CHARACTERS = 48 * 1024;

    private TokenText() {}

    /**
     * Returns the token if it is valid.
     *
     * @param from the token's source for the error message, which never includes the token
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
