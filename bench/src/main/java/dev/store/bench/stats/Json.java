package dev.store.bench.stats;

import com.google.gson.FormattingStyle;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Formats benchmark results as JSON. A double has three decimals, and is {@code null} if it is not finite. */
public final class Json {
    private static final JsonSerializer<Double> THREE_DECIMALS = (number, type, context) -> Double.isFinite(number)
            ? new JsonPrimitive(BigDecimal.valueOf(number).setScale(3, RoundingMode.HALF_UP))
            : JsonNull.INSTANCE;

    private static final Gson GSON = new GsonBuilder()
            .registerTypeAdapter(Double.class, THREE_DECIMALS)
            .serializeNulls()
            .disableHtmlEscaping()
            .setFormattingStyle(FormattingStyle.COMPACT.withSpaceAfterSeparators(true))
            .create();

    private Json() {}

    /** Returns the JSON of a value made of maps, lists, strings, numbers and booleans. */
    public static String of(Object value) {
        return GSON.toJson(value);
    }
}
