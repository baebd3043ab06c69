package dev.store.server.eureka;

import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import tools.jackson.core.io.NumberInput;
import tools.jackson.databind.JsonNode;

/**
 * Reads the fields of a registration leniently. Eureka's clients send numbers as strings and strings as numbers, and
 * null for unknown values.
 */
final class LenientFields {
    private static final int MAX_QUOTED_CHARACTERS = 64;

    private LenientFields() {}

    /** A field as a string; empty if it is missing. */
    static String of(JsonNode form, String field) {
        JsonNode value = form.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return "";
        }
        if (value.isObject() && value.path("$").isValueNode()) {
            return LenientJson.text(value.path("$"));
        }
        if (!value.isValueNode()) {
            throw EurekaException.badRequest(sanitize(field) + ": "
                    + sanitize(JsonMappers.DEFAULT.writeValueAsString(value)) + " (expected: a string)");
        }
        return value.asString();
    }

    /** A field as a 32-bit integer. */
    static long number(JsonNode form, String field, long fallback) {
        String text = of(form, field);
        try {
            return text.isEmpty() ? fallback : Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw EurekaException.badRequest(field + ": " + sanitize(text) + " (expected: a 32-bit integer)");
        }
    }

    /** A field as milliseconds since 1970. As in Eureka, a fraction is dropped, and anything but a number is 0. */
    static long timestamp(JsonNode form, String field) {
        return NumberInput.parseAsLong(of(form, field), 0);
    }

    /** Prepares client input for an error message: truncated, and with control characters replaced. */
    static String sanitize(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .limit(MAX_QUOTED_CHARACTERS)
                .forEach(point -> safe.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return safe.append(text.length() > MAX_QUOTED_CHARACTERS ? "…" : "").toString();
    }
}
