package dev.store.server.core.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.regex.Pattern;

/** What is wrong with JSON, in words for who has written it. */
public final class JsonFault {
    /** What Jackson adds for who programs with it: its settings, and that it does not show its source. */
    private static final Pattern ADVICE = Pattern.compile(
            ": enable `.*| \\(not recognized as one since Feature.*| \\(start marker at .*|, from `[^`]*`");

    private JsonFault() {}

    /** The reason, without the place. */
    public static String reason(JsonProcessingException fault) {
        return ADVICE.matcher(String.valueOf(fault.getOriginalMessage())).replaceAll("");
    }
}
