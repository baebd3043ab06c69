package dev.store.server.kernel.json;

import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.JsonNode;

/**
 * Converts JSON values of any type without failing. Use it for values that a client wrote and that nothing has checked:
 * Jackson's own accessors throw an exception if a value has the wrong type or is out of range.
 */
public final class LenientJson {
    private LenientJson() {}

    /** The text of a scalar, including {@code null}; empty for an object, an array or a missing node. */
    public static String text(JsonNode value) {
        return value.isNull() ? "null" : value.asString("");
    }

    /** A number, narrowed as by a cast, or the number in a string; 1 for {@code true}, and otherwise 0. */
    public static int toInt(JsonNode value) {
        return value.isNumber() ? value.numberValue().intValue() : NumberInput.parseAsInt(digits(value), 0);
    }

    /** Like {@link #toInt}, with 64 bits. */
    public static long toLong(JsonNode value) {
        return value.isNumber() ? value.numberValue().longValue() : NumberInput.parseAsLong(digits(value), 0);
    }

    private static String digits(JsonNode value) {
        return value.booleanValue(false) ? "1" : value.stringValue("");
    }

    /** Whether a value is a number in the range of a {@code long}. It may have a fraction. */
    public static boolean fitsLong(JsonNode value) {
        return value.isIntegralNumber()
                ? value.canConvertToLong()
                : value.isNumber() && Math.abs(value.numberValue().doubleValue()) <= 0x1p63;
    }

    /** A boolean, the boolean in a string, or whether an integer is not 0; otherwise the fallback. */
    public static boolean toBoolean(JsonNode value, boolean fallback) {
        if (value.isIntegralNumber()) {
            return value.bigIntegerValue().signum() != 0;
        }
        return switch (value.asString("").trim()) {
            case "true" -> true;
            case "false" -> false;
            default -> fallback;
        };
    }
}
