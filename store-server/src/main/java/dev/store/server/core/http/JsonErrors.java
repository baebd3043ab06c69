package dev.store.server.core.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.regex.Pattern;

/** Turns Jackson's parse errors into messages for the author of the JSON. */
public final class JsonErrors {
    /** Matches Jackson's hints for programmers: feature flags, and notes about the redacted source. */
    private static final Pattern ADVICE = Pattern.compile(
            ": enable `.*| \\(not recognized as one since Feature.*| \\(start marker at .*|, from `[^`]*`");

    private JsonErrors() {}

    /** The reason for the error, without its location. */
    public static String reason(JsonProcessingException fault) {
        return ADVICE.matcher(String.valueOf(fault.getOriginalMessage())).replaceAll("");
    }
}
