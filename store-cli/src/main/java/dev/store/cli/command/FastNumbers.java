package dev.store.cli.command;

/** Checks whether an argument is a plain decimal number that can be parsed as a {@code long} without an error. */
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
