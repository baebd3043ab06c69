package dev.store.api.text;

import dev.store.api.Internal;

/** Describes the failures of SnakeYAML Engine that have no position. */
@Internal
public final class YamlErrors {
    private YamlErrors() {}

    /** The scanner throws a NumberFormatException for a hexadecimal escape that is cut off or exceeds an int. */
    public static String describe(RuntimeException failure) {
        return failure instanceof NumberFormatException
                ? "a double-quoted string has an incomplete or too large hexadecimal escape"
                : String.valueOf(failure.getMessage());
    }
}
