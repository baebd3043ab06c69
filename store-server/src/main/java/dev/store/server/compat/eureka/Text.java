package dev.store.server.compat.eureka;

import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;

/**
 * Reads the fields of a registration leniently. Eureka's clients send numbers as strings and strings as numbers, and
 * null for unknown values.
 */
final class Text {
    private static final int SHOWN = 64;

    private Text() {}

    /** A field as a string; empty if it is missing. */
    static String of(JsonNode form, String field) {
        JsonNode value = form.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return "";
        }
        if (value.isObject() && value.path("$").isValueNode()) {
            return value.path("$").asText();
        }
        if (!value.isValueNode()) {
            throw EurekaException.badRequest(shown(field) + ": " + shown(value.toString()) + " (expected: a string)");
        }
        return value.asText();
    }

    /** A field as a 32-bit integer. */
    static long number(JsonNode form, String field, long unless) {
        String text = of(form, field);
        try {
            return text.isEmpty() ? unless : Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw EurekaException.badRequest(field + ": " + shown(text) + " (expected: a 32-bit integer)");
        }
    }

    /** A field as milliseconds since 1970. As in Eureka, a fraction is dropped, and anything but a number is 0. */
    static long timestamp(JsonNode form, String field) {
        return NumberInput.parseAsLong(of(form, field), 0);
    }

    /** Prepares client input for an error message: truncated, and with control characters replaced. */
    static String shown(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .limit(SHOWN)
                .forEach(point -> safe.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return safe.append(text.length() > SHOWN ? "…" : "").toString();
    }
}
