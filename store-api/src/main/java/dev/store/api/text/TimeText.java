package dev.store.api.text;

import dev.store.api.Internal;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses durations: {@code 250ms}, {@code 90s}, {@code 1h30m}, {@code 0.5 s}, {@code 5min}, {@code 2 weeks}, or ISO
 * 8601 ({@code PT5S}).
 */
@Internal
public final class TimeText {
    /** The expected form, for error messages. */
    public static final String EXPECTED = "a duration such as 250ms, 5s, 10m, 24h or 7d";

    private static final int MAX_CHARACTERS = 100;
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    /** Milliseconds per unit, by the unit's name in the singular. */
    private static final Map<String, Long> UNITS = Map.ofEntries(
            Map.entry("ms", 1L),
            Map.entry("msec", 1L),
            Map.entry("milli", 1L),
            Map.entry("millisecond", 1L),
            Map.entry("s", SECOND),
            Map.entry("sec", SECOND),
            Map.entry("second", SECOND),
            Map.entry("m", MINUTE),
            Map.entry("min", MINUTE),
            Map.entry("minute", MINUTE),
            Map.entry("h", HOUR),
            Map.entry("hr", HOUR),
            Map.entry("hour", HOUR),
            Map.entry("d", DAY),
            Map.entry("day", DAY),
            Map.entry("w", 7 * DAY),
            Map.entry("week", 7 * DAY));

    private static final Pattern PART =
            Pattern.compile("\\s*([0-9]{1,15}(?:\\.[0-9]{1,9})?|\\.[0-9]{1,9})\\s*([a-z]+)\\s*");
    private static final Pattern BARE = Pattern.compile("[0-9]{1,15}(?:\\.[0-9]{1,9})?");

    private TimeText() {}

    /** Parses a duration with a unit; 0 needs none. Returns null if it is invalid. */
    public static @Nullable Duration parse(String text) {
        String typed = text.strip().toLowerCase(Locale.ROOT);
        if (typed.isEmpty() || typed.length() > MAX_CHARACTERS) {
            return null;
        }
        if (typed.equals("0")) {
            return Duration.ZERO;
        }
        return typed.charAt(0) == 'p' ? iso(typed) : parts(typed);
    }

    /** Like {@link #parse}, but a number without a unit means seconds. */
    public static @Nullable Duration parseSeconds(String text) {
        return BARE.matcher(text.strip()).matches() ? parse(text.strip().concat("s")) : parse(text);
    }

    private static @Nullable Duration iso(String typed) {
        try {
            Duration duration = Duration.parse(typed);
            return duration.isNegative() ? null : Duration.ofMillis(duration.toMillis());
        } catch (DateTimeException | ArithmeticException e) {
            return null;
        }
    }

    private static @Nullable Duration parts(String typed) {
        Matcher part = PART.matcher(typed);
        BigDecimal millis = BigDecimal.ZERO;
        int at = 0;
        long larger = Long.MAX_VALUE;
        while (at < typed.length()) {
            Long unit = part.region(at, typed.length()).lookingAt() ? unit(part.group(2)) : null;
            // Units must be in descending order: "30m1h" is probably a typo.
            if (unit == null || unit >= larger) {
                return null;
            }
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            larger = unit;
            at = part.end();
        }
        try {
            return Duration.ofMillis(millis.longValueExact());
        } catch (ArithmeticException e) {
            return null;
        }
    }

    private static @Nullable Long unit(String name) {
        Long unit = UNITS.get(name);
        return unit == null && name.length() > 2 && name.endsWith("s")
                ? UNITS.get(name.substring(0, name.length() - 1))
                : unit;
    }
}
