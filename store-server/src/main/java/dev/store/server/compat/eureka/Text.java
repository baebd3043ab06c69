package dev.store.server.compat.eureka;

import com.fasterxml.jackson.core.io.NumberInput;
import com.fasterxml.jackson.databind.JsonNode;

/** Values of forms: Eureka's clients write numbers as texts and the other way round, and nulls for what they do not know. */
final class Text {
    private static final int SHOWN = 64;

    private Text() {}

    /** A field as a text; empty if it is not said. */
    static String of(JsonNode form, String field) {
        JsonNode value = form.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return "";
        }
        if (value.isObject() && value.path("$").isValueNode()) {
            return value.path("$").asText();
        }
        if (!value.isValueNode()) {
            throw EurekaException.badRequest(shown(field) + ": " + shown(value.toString()) + " (expected: a text)");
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

    /** What a caller has sent, shortened and without what moves a cursor. */
    static String shown(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .limit(SHOWN)
                .forEach(point -> safe.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return safe.append(text.length() > SHOWN ? "…" : "").toString();
    }
}
