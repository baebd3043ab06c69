package dev.store.server.kernel.http;

import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/** Turns Jackson's parse errors into messages for the author of the JSON. */
public final class JsonErrors {
    /** Matches Jackson's hints for programmers: feature flags, and notes about the redacted source. */
    private static final Pattern ADVICE = Pattern.compile(
            ": enable `.*| \\(not recognized as one since Feature.*| \\(start marker at .*|, from `[^`]*`"
                    + "| \\(for \\w+ starting at .*| \\(bound as `.*|: hexadecimal number literals require.*");

    private static final Pattern DUPLICATE = Pattern.compile("(?s)^Duplicate Object property \"(.*)\"$");

    private JsonErrors() {}

    /** The reason for the error, without its location. */
    public static String reason(JacksonException fault) {
        String reason =
                ADVICE.matcher(String.valueOf(fault.getOriginalMessage())).replaceAll("");
        // Store's messages and manual say "field".
        return DUPLICATE
                .matcher(reason.replace(" property name", " field name"))
                .replaceFirst("Duplicate field '$1'");
    }
}
