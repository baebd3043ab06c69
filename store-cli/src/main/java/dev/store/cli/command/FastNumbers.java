package dev.store.cli.command;

/** Recognizes numbers that can be parsed without an error. */
public final class FastNumbers {
    private static final int DIGITS_MAX = 18;

    private FastNumbers() {}

    /** Returns whether the text consists of 1 to 18 decimal digits. */
    public static boolean isLong(String text) {
        if (text.isEmpty() || text.length() > DIGITS_MAX) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }
}
